using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Features.Vpn.Geo;

/// <summary>Chooses the geo files that a new VPN config carries, and stores them on this server for the others to fetch.</summary>
internal sealed class GeoFileFinder(VpnSettings settings, VpnSite site, EngineFiles files, EngineShelf engines)
{
    /// <summary>Takes each file from the request, else from the fleet's last configs, else from this server.</summary>
    /// <exception cref="OperatorException">A file is missing or empty, or there are too many.</exception>
    public async Task<List<GeoFile>> FindAsync(
        JsonObject root,
        IReadOnlyList<VpnFile> uploaded,
        FleetData fleet,
        CancellationToken cancellationToken
    )
    {
        string[] names = GeoNames.In(root);
        if (names.Length == 0 || settings.Run is not VpnRun.Child)
        {
            return [];
        }

        if (names.Length > RevisionInputs.MaxFiles || !names.All(RevisionInputs.IsFileName))
        {
            throw OperatorException.Invalid(
                $"A VPN config can name {RevisionInputs.MaxFiles} geo files, each like geosite_IR.dat and without a directory. "
                    + $"This one names {Words.List(names)}. Rename or merge them."
            );
        }

        Engine engine = await engines.ChooseAsync(engines.NextKind, cancellationToken);
        IEnumerable<GeoFile> carried = fleet.KeptDocuments.Prepend(fleet.LatestDocument).SelectMany(document => document.Inputs.Files);
        List<GeoFile> found = [];
        foreach (string name in names)
        {
            string? hash = uploaded.FirstOrDefault(file => file.Name == name)?.Sha256
                ?? await CopyAsync(GeoNames.ConfiguredIn(root), name, cancellationToken)
                ?? carried.FirstOrDefault(file => file.Name == name && files.Has(file.Hash))?.Hash
                ?? await CopyAsync([site.Folder], name, cancellationToken);
            if (hash is null && ComesWithEngine(name, engine, fleet))
            {
                continue;
            }

            hash ??= await CopyAsync(engine.AssetFolders, name, cancellationToken);
            found.Add(
                hash is not null && files.Has(hash) && new FileInfo(files.PathOf(hash)).Length is > 0 and var size
                    ? new GeoFile
                    {
                        Name = name,
                        Hash = hash,
                        Size = size,
                    }
                    : throw OperatorException.Invalid(
                        $"The VPN config names the geo file {name}, which is missing or empty. "
                            + "Put it in the directory of the config's file, and run 'nexaloak vpn set FILE'."
                    )
            );
        }

        return found;
    }

    // Such a file is updated together with the engine, by the fleet or by the operator.
    private static bool ComesWithEngine(string name, Engine engine, FleetData fleet) =>
        GeoNames.IsStandard(name)
        && Locate(fleet.Engine.Distributes(engine.Name) ? [Path.GetDirectoryName(engine.Program)!] : engine.AssetFolders, name) is not null;

    private static string? Locate(IEnumerable<string> folders, string name) =>
        folders.Select(folder => Path.Combine(folder, name)).FirstOrDefault(File.Exists);

    private async Task<string?> CopyAsync(IEnumerable<string> folders, string name, CancellationToken cancellationToken)
    {
        if (Locate(folders.Select(folder => folder.Replace("${folder}", site.Folder, StringComparison.Ordinal)), name) is not { } file)
        {
            return null;
        }

        try
        {
            await using FileStream content = File.OpenRead(file);
            return await files.AddAsync(content, cancellationToken);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new OperatorException($"{site.Node} cannot read {file}: {error.Message} Check its permissions.", error);
        }
    }
}
