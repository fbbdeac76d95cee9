using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;

namespace NexaLoak.Orchestrator.Features.Vpn.Geo;

/// <summary>Sends a node the geo files that are on the operator's machine.</summary>
internal static class GeoUploads
{
    /// <summary>Uploads those of the named files that a directory has; <c>null</c> for none.</summary>
    public static async Task<IReadOnlyList<VpnFile>?> SendAsync(
        OperatorClient node,
        IEnumerable<string> names,
        string directory,
        CancellationToken cancellationToken
    )
    {
        List<VpnFile> sent = [];
        foreach (string name in names.Where(name => RevisionInputs.IsFileName(name) && File.Exists(Path.Combine(directory, name))))
        {
            VpnFileResponse stored = await node.UploadAsync(
                VpnOperations.UploadFile,
                new(),
                Path.Combine(directory, name),
                cancellationToken
            );
            sent.Add(new VpnFile(name, stored.Sha256));
        }

        return sent.Count > 0 ? sent : null;
    }
}
