using System.Security.Cryptography;
using System.Text;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Features.Vpn.Geo;

/// <summary>
/// Gives an engine the geo files of its config. An engine reads them from one directory, so that has links to the files that the config
/// carries and to the engine's own. The config lists their hashes, so a server starts without a leader, and restarts for a new file.
/// </summary>
internal sealed class GeoFolder(VpnSite site)
{
    private static readonly Lock Gate = new();

    private readonly EngineFiles _files = new(site.StateDirectory);
    private readonly string _root = Path.Combine(site.StateDirectory, "geo");

    /// <summary>Whether all files of a config have arrived.</summary>
    public bool HasFilesOf(VpnDocument document) => document.Inputs.Files.All(file => _files.Has(file.Hash));

    /// <summary>The engine with the directory for a config.</summary>
    /// <exception cref="OperatorException">A file has not arrived.</exception>
    public Engine Attach(Engine engine, string configuration)
    {
        Dictionary<string, string> hashes = GeoNames.MarkedIn(configuration);
        if (hashes.Count == 0)
        {
            return engine;
        }

        if (hashes.Where(file => !_files.Has(file.Value)).Select(file => file.Key).ToArray() is [_, ..] missing)
        {
            throw new OperatorException($"It waits for {Words.List(missing)} from a voter. After a restore, {GeoAdvice.Supply}");
        }

        Dictionary<string, string> targets = hashes.ToDictionary(file => file.Key, file => _files.PathOf(file.Value));
        foreach (string own in engine.AssetFolders.Where(Directory.Exists).SelectMany(folder => Directory.GetFiles(folder, "*.dat")))
        {
            targets.TryAdd(Path.GetFileName(own), own);
        }

        return engine with
        {
            Assets = Link(targets),
        };
    }

    private string Link(Dictionary<string, string> targets)
    {
        string folder = Path.Combine(_root, Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Concat(targets)))));
        lock (Gate)
        {
            PrivateFile.CreateFolder(_root);
            foreach (DirectoryInfo old in new DirectoryInfo(_root).GetDirectories())
            {
                if (old.GetFiles().Any(link => !File.Exists(link.LinkTarget)))
                {
                    old.Delete(recursive: true);
                }
            }

            PrivateFile.CreateFolder(folder);
            foreach ((string name, string target) in targets.Where(link => !File.Exists(Path.Combine(folder, link.Key))))
            {
                File.CreateSymbolicLink(Path.Combine(folder, name), Path.GetFullPath(target));
            }
        }

        return folder;
    }
}
