using System.Text.RegularExpressions;

namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>Holds copies of a panel's files in a private directory on this machine, and the panel's environment.</summary>
internal sealed partial class PanelWorkspace(IPanelFiles files, string directory)
{
    private readonly Dictionary<string, string> _variables = [];

    public string Directory => directory;

    /// <summary>A variable of the panel; <paramref name="otherwise"/> if it is unset or empty.</summary>
    public string Variable(string name, string otherwise = "") => _variables.GetValueOrDefault(name) is [_, ..] value ? value : otherwise;

    /// <summary>Reads the panel's environment. Both panels complete it from a file <c>.env</c> in their directory.</summary>
    public async Task LoadEnvironmentAsync(CancellationToken cancellationToken)
    {
        AddVariables(await files.ReadEnvironmentAsync(cancellationToken));
        AddVariables(await ReadAsync(".env", cancellationToken));
    }

    /// <summary>Copies a file of the panel, and returns the copy's path; <c>null</c> if it is missing or empty.</summary>
    public async Task<string?> CopyAsync(string path, string name, CancellationToken cancellationToken)
    {
        string copy = Path.Combine(directory, name);
        await files.CopyAsync(Path.Combine(Variable("PWD", "/"), path), copy, cancellationToken);
        return new FileInfo(copy).Length > 0 ? copy : null;
    }

    /// <inheritdoc cref="IPanelFiles.LocateAsync"/>
    public Task<string?> LocateAsync(string path, CancellationToken cancellationToken) =>
        files.LocateAsync(Path.GetFullPath(Path.Combine("/", Variable("PWD", "/"), path)), cancellationToken);

    /// <summary>The version of the Xray whose path has this prefix; <c>null</c> if it does not tell.</summary>
    public async Task<Version?> ReadXrayVersionAsync(string prefix, CancellationToken cancellationToken)
    {
        string output = await files.AskVersionAsync(Path.Combine(Variable("PWD", "/"), prefix), cancellationToken);
        return Version.TryParse(XrayBanner().Match(output).Groups["version"].Value, out Version? version) ? version : null;
    }

    /// <summary>The text of a file of the panel; empty if it is missing.</summary>
    public async Task<string> ReadAsync(string path, CancellationToken cancellationToken) =>
        await CopyAsync(path, "text", cancellationToken) is { } copy ? await File.ReadAllTextAsync(copy, cancellationToken) : "";

    [GeneratedRegex("""(?m)^[ \t]*(?:export +)?(?<key>\w+)[ \t]*=[ \t]*(?:"(?<value>[^"]*)"|'(?<value>[^']*)'|(?<value>.*?)(?: #.*)?$)""")]
    private static partial Regex Assignment();

    [GeneratedRegex(@"(?m)^Xray (?<version>\d+\.\d+\.\d+)")]
    private static partial Regex XrayBanner();

    // Within one text, the last assignment counts.
    private void AddVariables(string text)
    {
        foreach (Match line in Assignment().Matches(text).Reverse())
        {
            _variables.TryAdd(line.Groups["key"].Value, line.Groups["value"].Value.Trim());
        }
    }
}
