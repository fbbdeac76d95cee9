using System.Text.Json.Nodes;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Features.ControlChannel;
using NexaLoak.Orchestrator.Hosting;
using NexaLoak.Orchestrator.Protos;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.ControlChannel;

/// <summary>To whom a voter gives its state without asking a majority.</summary>
[Parallelizable]
[Long]
internal sealed class BootstrapTests
{
    [Test]
    public async Task Only_by_the_voters_opt_in_and_never_to_a_server_that_it_knows_to_be_removed()
    {
        await using GrowingFleet fleet = await GrowingFleet.StartAsync();
        await fleet.AddAsync(2);
        await fleet.CommandAsync(1, "users", "add", "anna");
        NodeConfiguration exit = NodeConfigurationReader.Read(fleet.FolderOf(2)),
            voter = NodeConfigurationReader.Read(fleet.FolderOf(1));
        var calls = new VoterCalls(exit.Tls.Authority, exit.Tls.Key, exit.RevocationFile, () => [voter.Self.Fleet!]);
        Assert.That(AskAsync, Throws.TypeOf<OperatorException>().With.Message.Contains("does not have bootstrapExitsWithoutQuorum"));

        await fleet.RunOf(1).TerminateAsync();
        JsonNode root = JsonNode.Parse(await File.ReadAllTextAsync(voter.File))!;
        root["bootstrapExitsWithoutQuorum"] = true;
        await File.WriteAllTextAsync(voter.File, root.ToJsonString());
        fleet.Start(1);
        await Eventually.HoldsAsync(async () => await fleet.StatusAsync(1) is { Ready: true }, "n1 is back");
        SessionNews? news = null;
        await Eventually.HoldsAsync(async () => (news = await TryAskAsync()) is not null, "n1 answers");
        Assert.That(news!.Extract.Users.Users.Select(user => user.Name), Is.EqualTo(["1"]), "one user, without her name");

        await fleet.CommandAsync(1, "remove", "n2", "--seized");
        await Eventually.HoldsAsync(async () => await fleet.StatusAsync(1) is { Nodes.Count: 1 }, "n2 is removed");
        Assert.That(AskAsync, Throws.TypeOf<OperatorException>().With.Message.Contains("does not know the caller"));

        Task<SessionNews> AskAsync() =>
            calls.AskAsync("The state", async link => await link.BootstrapAsync(new BootstrapRequest()), default);

        async Task<SessionNews?> TryAskAsync()
        {
            try
            {
                return await AskAsync();
            }
            catch (OperatorException error) when (error.Message.Contains("is starting", StringComparison.Ordinal))
            {
                return null;
            }
        }
    }
}
