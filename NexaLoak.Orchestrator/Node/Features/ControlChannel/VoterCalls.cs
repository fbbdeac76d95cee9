using System.Net;
using System.Security.Cryptography.X509Certificates;
using Grpc.Core;
using Grpc.Net.Client;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.ControlChannel;

/// <summary>Asks the voters at their fleet ports, one after the other until one answers, beginning with the one that answered last.</summary>
/// <param name="authorityFile">File with the certificate of the cluster's authority.</param>
/// <param name="keyFile">File with the key that the fleet knows this server by.</param>
/// <param name="revocationFile">File with the revocations that it has heard of.</param>
/// <param name="voters">Tells where the voters are.</param>
internal sealed class VoterCalls(string authorityFile, string keyFile, string revocationFile, Func<IEnumerable<IPEndPoint>> voters)
{
    private volatile IPEndPoint? _answeredLast;

    /// <summary>Where the voters are.</summary>
    public IEnumerable<IPEndPoint> Voters => voters();

    /// <summary>Asks.</summary>
    /// <param name="what">What is asked for, for the message: "The package".</param>
    /// <param name="ask">The call.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <param name="only">The voter to ask; <c>null</c> for whichever answers.</param>
    /// <exception cref="OperatorException">None of them answers.</exception>
    public async Task<T> AskAsync<T>(string what, Func<FleetLink.FleetLinkClient, Task<T>> ask, CancellationToken cancellationToken, IPEndPoint? only = null)
    {
        List<string> errors = [];
        var authority = LinkAuthority.Read(authorityFile);
        string revocations = File.Exists(revocationFile) ? await File.ReadAllTextAsync(revocationFile, cancellationToken) : "";
        using X509Certificate2 own = LinkKey.Read(keyFile);
        foreach (IPEndPoint voter in only is null ? [.. voters().OrderByDescending(voter => voter.Equals(_answeredLast))] : (IPEndPoint[])[only])
        {
            try
            {
                using GrpcChannel channel = LinkChannel.Open(voter, authority.Names[0], own, shown => authority.IsMember(shown, revocations));
                T answer = await ask(new FleetLink.FleetLinkClient(channel));
                _answeredLast = only is null ? voter : _answeredLast;
                return answer;
            }
            catch (RpcException error) when (!cancellationToken.IsCancellationRequested)
            {
                errors.Add($"{voter}: {RpcErrors.Describe(error)}");
            }
        }

        throw new OperatorException(
            $"{what} is not available: {(errors.Count == 0 ? "no other voter is known." : string.Join(' ', errors))}");
    }
}
