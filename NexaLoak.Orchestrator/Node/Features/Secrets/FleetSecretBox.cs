using Google.Protobuf;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Vpn.Keys;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Secrets;

/// <summary>Reads the fleet's secrets, and sets them.</summary>
internal sealed class FleetSecretBox(SecretStore store, FleetRequests requests) : IFleetSecrets, ISecretSealer
{
    private const int Tries = 5;

    // So long after a start the leader has given a server that votes its state key.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    /// <inheritdoc/>
    public string? Read(string name) => store.Read(name);

    /// <inheritdoc/>
    public Task SetAsync(string name, string text, string author, CancellationToken cancellationToken) =>
        SendAsync(basis: null, name, text, author, cancellationToken);

    /// <inheritdoc/>
    public Task ReplaceAsync(FleetData basis, string name, string text, string author, CancellationToken cancellationToken) =>
        SendAsync(basis, name, text, author, cancellationToken);

    /// <inheritdoc/>
    public async Task SendSealedAsync(
        string name, string text, Func<ulong, ByteString, Command> toCommand, CancellationToken cancellationToken)
    {
        await requests.WaitForAgreementAsync(Command.KindOneofCase.SetSecret, cancellationToken);
        if (!await requests.WaitAsync(fleet => !RealityKeyCommands.IsStateKeySeized(fleet), Patience, cancellationToken))
        {
            throw OperatorException.Unavailable(
                "A compromised voter could still read the secret, so it was not changed. Check 'nexaloak status', and try again.");
        }

        await requests.WaitAsync(_ => store.Seal(name, text) is not null, Patience, cancellationToken);
        for (int tries = 1; ; tries++)
        {
            (ulong keyNumber, ByteString sealedText) = store.Seal(name, text)
                ?? throw new OperatorException(
                    "This server has no state key; only voters receive it from the leader. Run the command on a voter. "
                        + "If this is one, check 'nexaloak status'.");
            Command command = toCommand(keyNumber, sealedText);
            command.SecretValues = name == SecretNames.RealityKey ? null : new SecretValues
            {
                Name = name,
                Current = SecretFingerprints.Of(name, text),
                Replaced = SecretFingerprints.Of(name, store.Read(RevisionSecrets.Latest(requests.Fleet, name))),
            };
            try
            {
                await requests.SendAsync(command, cancellationToken);
                return;
            }
            catch (OperatorException) when (tries < Tries && store.Seal(name, text)?.KeyNumber != keyNumber)
            {
                // The leader has replaced the state key in between. The next try seals with the new one.
            }
        }
    }

    private Task SendAsync(FleetData? basis, string name, string text, string author, CancellationToken cancellationToken)
    {
        return SendSealedAsync(name, text, ToCommand, cancellationToken);

        Command ToCommand(ulong keyNumber, ByteString sealedText)
        {
            ByteString content = text.Length == 0 ? ByteString.Empty : sealedText;
            var set = new SetSecret { Name = name, Author = FleetRules.ToText(author), KeyNumber = keyNumber, Sealed = content };
            var command = new Command { SetSecret = set };
            return basis is null ? command : command.BasedOn(basis);
        }
    }
}
