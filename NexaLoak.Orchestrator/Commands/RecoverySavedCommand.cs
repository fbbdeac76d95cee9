using System.CommandLine;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Secrets;
using NexaLoak.Orchestrator.Fleet.Secrets;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak backup recovery-saved</c>: ends the status's reminder of the recovery file.</summary>
internal static class RecoverySavedCommand
{
    public static Command Build()
    {
        var command = new Command("recovery-saved", "Confirm that you have a copy of the recovery file off the servers.")
        {
            LocalNode.Config,
        };
        command.SetAction((arguments, cancellation) => LocalNode.AskAsync(arguments, async node =>
                {
                    await node.CallAsync(SecretOperations.Set, new SecretRequest(SecretNames.RecoverySaved, "yes"), cancellation);
                    return "Recorded that you have a copy of the recovery file. Replace it whenever you change the backup key.";
                }));
        return command.WithExamples("nexaloak backup recovery-saved");
    }
}
