using System.CommandLine;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Hosting;
using Raft.Core.Node.Recovery;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak node recover</c>: makes one survivor of a cluster that lost its quorum go on alone.</summary>
internal static class RecoverCommand
{
    private const string Consent = "--yes-i-lost-the-quorum";
    private const int NotConfirmed = 2;

    private static readonly Option<string> Config = new("--config")
    {
        Description = "Configuration of the surviving node, which must not be running.",
        HelpName = "FILE",
        Required = true,
    };

    private static readonly Option<bool> Confirmed = new(Consent)
    {
        Description = "Perform the recovery. Without this option, show the plan and exit with 2.",
    };

    public static Command Build()
    {
        var command = new Command(
            "recover",
            "Recover from the permanent loss of a majority of voters. "
                + "This last resort makes a stopped node the only member of its cluster, with the log that it has.")
        {
            Config, Confirmed,
        };
        command.WithExamples("nexaloak node recover --config /etc/nexaloak/nexaloak.json");
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        NodeConfiguration node = NodeConfigurationReader.Read(arguments.GetRequiredValue(Config));
        TextWriter output = arguments.InvocationConfiguration.Output;
        bool confirmed = arguments.GetValue(Confirmed);
        QuorumRecoveryPlan plan = await LocalRecovery.RecoverAsync(node, confirmed);
        output.WriteLine(Describe(node, plan));

        // The files that root has just written into the log's directory are not the service user's.
        string start = node.File == PackageLayout.ConfigurationFile
            ? $"chown -R --reference={node.DataDirectory} {node.DataDirectory} && systemctl start nexaloak"
            : $"nexaloak node serve --config {node.File}";
        output.WriteLine(confirmed
            ? $"Done: {node.Self.Name} is now the only member. Start it with '{start}'."
            : $"Nothing was changed. To recover, run the command again with {Consent}.");
        return confirmed ? 0 : NotConfirmed;
    }

    private static string Describe(NodeConfiguration node, QuorumRecoveryPlan plan) => $"""
        {node.Self.Name} of cluster {node.Cluster} (id {plan.Survivor}), data in {node.DataDirectory}
          current members:      {plan.Before}
          its log ends at:      term {plan.Last.Term}, index {plan.Last.Index}
          known as committed:   up to index {plan.CommitIndex}

        RECOVERY WITHOUT A QUORUM:
          new members:          {plan.After}, as of term {plan.Appended.Term}, index {plan.Appended.Index}
          assumed committed:    {Uncommitted(plan)}

        WHAT MAY BE LOST: everything that the other nodes acknowledged and {node.Self.Name} does not have.
        Recover the survivor with the newest log. Run this command without {Consent} on each, and compare
        where the logs end: the higher term wins, then the higher index.
        Recover ONE node only. Two recovered nodes are two clusters, which both change the DNS records.

        THE OTHER NODES must not start again, with or without their old data: they would form a second cluster.
        Keep nexaloak stopped there, also on servers that come back later, and delete their configuration and data.
        To rebuild the fleet, run 'nexaloak servers remove NAME --seized' for each lost server, then 'nexaloak servers join-token'.

        """;

    private static string Uncommitted(QuorumRecoveryPlan plan) => plan.Uncommitted == 0
        ? "no additional entries"
        : $"{plan.Uncommitted} entries, from index {plan.CommitIndex + 1} to {plan.Last.Index}, even if no majority had them";
}
