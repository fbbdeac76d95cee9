using Grpc.Core;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.ControlChannel;

/// <summary>Gets packages from the voters.</summary>
internal sealed class PackageFetcher(VoterCalls voters) : IPackageSource
{
    /// <inheritdoc/>
    public Task<Stream> OpenAsync(string hash, CancellationToken cancellationToken) =>
        voters.AskAsync("The package", voter => FetchAsync(voter, hash, cancellationToken), cancellationToken);

    private static async Task<Stream> FetchAsync(FleetLink.FleetLinkClient voter, string hash, CancellationToken cancellationToken)
    {
        using AsyncServerStreamingCall<PackagePiece> call = voter.Fetch(new FetchRequest { Hash = hash }, cancellationToken: cancellationToken);
        var content = new FileStream(Path.GetTempFileName(), new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.ReadWrite, Options = FileOptions.DeleteOnClose });
        try
        {
            while (await call.ResponseStream.MoveNext(cancellationToken))
            {
                await content.WriteAsync(call.ResponseStream.Current.Content.Memory, cancellationToken);
            }

            content.Position = 0;
            return content;
        }
        catch
        {
            await content.DisposeAsync();
            throw;
        }
    }
}
