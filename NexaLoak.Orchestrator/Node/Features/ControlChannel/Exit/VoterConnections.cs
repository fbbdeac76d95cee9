using System.Net;
using System.Security.Cryptography.X509Certificates;
using Grpc.Net.Client;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Exit;

/// <summary>Keeps one channel per voter, so that a call needs no TLS handshake of its own. Thread-safe.</summary>
internal sealed class VoterConnections(ExitSite site, VoterList voters) : IDisposable
{
    private readonly Lock _gate = new();
    private readonly Dictionary<IPEndPoint, GrpcChannel> _channels = [];
    private readonly X509Certificate2 _own = LinkKey.Read(site.KeyFile);
    private (DateTime Authority, DateTime Revocations) _trustChanged;

    /// <summary>Starts a call to a voter.</summary>
    /// <exception cref="OperatorException">The CA's certificate can't be read.</exception>
    public T Start<T>(IPEndPoint voter, Func<FleetLink.FleetLinkClient, T> call)
    {
        lock (_gate)
        {
            // A certificate is checked only in the handshake, so no connection may outlive a change of whom this node trusts.
            (DateTime, DateTime) changed = (File.GetLastWriteTimeUtc(site.AuthorityFile), File.GetLastWriteTimeUtc(site.RevocationFile));
            Close(endpoint => changed != _trustChanged || !voters.Current.Any(known => known.Place.Equals(endpoint)));
            _trustChanged = changed;
            if (!_channels.TryGetValue(voter, out GrpcChannel? channel))
            {
                var authority = LinkAuthority.Read(site.AuthorityFile);
                channel = LinkChannel.Open(voter, authority.Names[0], _own, shown => authority.IsMember(shown, site.ReadRevocations()));
                _channels[voter] = channel;
            }

            return call(new FleetLink.FleetLinkClient(channel));
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (_gate)
        {
            Close(_ => true);
            _own.Dispose();
        }
    }

    private void Close(Func<IPEndPoint, bool> isObsolete)
    {
        foreach (IPEndPoint endpoint in _channels.Keys.Where(isObsolete).ToArray())
        {
            _channels[endpoint].Dispose();
            _channels.Remove(endpoint);
        }
    }
}
