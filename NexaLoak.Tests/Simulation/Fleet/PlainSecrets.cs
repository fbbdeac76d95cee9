using Google.Protobuf;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>Keeps secrets in the replicated state without sealing them, so that a restore also brings back old configs.</summary>
internal sealed class PlainSecrets(FleetState state, string self, FleetRequests? requests = null)
    : IFleetSecrets,
        ISecretSealer,
        IDomainCertificate,
        IRealityKey
{
    private readonly Dictionary<string, (SealedSecret Secret, string Text)> _decoded = [];

    public string Pem => PemOn(state.View.Fleet, self);

    public string PemOn(FleetData fleet, string server) => Read(RevisionSecrets.On(fleet, SecretNames.DomainTls, server)) ?? "";

    public string KeyOn(string server) => Read(RevisionSecrets.On(state.View.Fleet, SecretNames.RealityKey, server)) ?? "";

    public string? Read(string name)
    {
        if (!state.View.Fleet.Secrets.Secrets.TryGetValue(name, out SealedSecret? secret))
        {
            return null;
        }

        if (!ReferenceEquals(_decoded.GetValueOrDefault(name).Secret, secret))
        {
            _decoded[name] = (secret, secret.Sealed.ToStringUtf8());
        }

        return _decoded[name].Text;
    }

    public Task SetAsync(string name, string text, string author, CancellationToken cancellationToken) =>
        requests!.SendAsync(Set(name, text, author), cancellationToken);

    public Task ReplaceAsync(FleetData basis, string name, string text, string author, CancellationToken cancellationToken) =>
        requests!.SendAsync(Set(name, text, author).BasedOn(basis), cancellationToken);

    public Task SendSealedAsync(
        string name,
        string text,
        Func<ulong, ByteString, Command> toCommand,
        CancellationToken cancellationToken
    ) => requests!.SendAsync(toCommand(0, ByteString.CopyFromUtf8(text)), cancellationToken);

    private static Command Set(string name, string text, string author) =>
        new()
        {
            SetSecret = new SetSecret
            {
                Name = name,
                Sealed = ByteString.CopyFromUtf8(text),
                Author = author,
            },
        };
}
