using System.Net;
using System.Text.Json;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Features.Vpn.Running;

/// <summary>Writes the log files that the VPN config names and <see cref="AccessLog"/> has taken from the engine. Thread-safe.</summary>
internal sealed partial class EngineLog(ILogger<EngineLog> logger)
{
    private readonly Lock _gate = new();
    private readonly HashSet<string> _failingFiles = [];
    private (string? AccessFile, string? ErrorFile, bool MasksAddresses) _settings;

    /// <summary>Reads the settings from the configuration with which the engine is about to start.</summary>
    public void Configure(string configurationFile)
    {
        lock (_gate)
        {
            _settings = default;
            try
            {
                _settings = AccessLog.DelegatedIn(UserLists.Read(ConfigFile.Read(configurationFile)));
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException or InvalidOperationException)
            {
                LogNotRead(configurationFile, error.Message);
            }
        }
    }

    /// <summary>Appends a line of the engine's output to its file, if it has one.</summary>
    public void Write(string line)
    {
        lock (_gate)
        {
            if ((AccessLine().IsMatch(line) ? _settings.AccessFile : _settings.ErrorFile) is not { } file)
            {
                return;
            }

            try
            {
                // Opened for each line, so that log rotation needs no signal.
                PrivateFile.Append(file, $"{Mask(line)}\n");
                _failingFiles.Remove(file);
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException)
            {
                if (_failingFiles.Add(file))
                {
                    LogNotWritten(file, error.Message);
                }
            }
        }
    }

    /// <summary>The lines that may appear in status and journal. The access log may not: it says who connected to what.</summary>
    public IReadOnlyList<string> Diagnostics(IEnumerable<string> lines)
    {
        lock (_gate)
        {
            return [.. lines.Where(line => !AccessLine().IsMatch(line)).Select(Mask)];
        }
    }

    // The pattern for IPv6 also matches the time of day.
    private string Mask(string line) => _settings.MasksAddresses
        ? Address().Replace(line, static match => IPAddress.IsValid(match.ValueSpan) ? "[masked]" : match.Value)
        : line;

    // After the time, lines of the error log have a level such as [Warning].
    [GeneratedRegex(@"\A\d{4}/\d\d/\d\d [\d:.]+ (?!\[[A-Z][a-z]+\])")]
    private static partial Regex AccessLine();

    [GeneratedRegex(@"\d{1,3}(\.\d{1,3}){3}|(?<!\w)([0-9a-fA-F]{0,4}:){2,7}(\d{1,3}(\.\d{1,3}){3}|[0-9a-fA-F]{1,4}|(?<=::))")]
    private static partial Regex Address();

    [LoggerMessage(LogLevel.Warning, "Failed to read the log settings from {File}; the node writes no VPN log files: {Reason}")]
    private partial void LogNotRead(string file, string reason);

    [LoggerMessage(
        LogLevel.Warning,
        "Failed to write the VPN log {File}: {Reason} Name a new file in " + PackageLayout.DataDirectory + ", where the package may write."
    )]
    private partial void LogNotWritten(string file, string reason);
}
