using System.Text;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Dns;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Exit;

/// <summary>The fleet's names on an exit node's disk, by which it finds the <see cref="MeetingPlace"/> after a restart.</summary>
internal sealed class SavedNames
{
    private readonly string _file;
    private readonly FleetState _state;
    private string[] _saved;

    public SavedNames(string dataDirectory, FleetState state, AuxiliaryFiles files)
    {
        (_file, _state) = (Path.Combine(dataDirectory, "names"), state);
        _saved = files.Read(_file, Parse) ?? [];
    }

    /// <summary>The names, the main one first.</summary>
    public IReadOnlyList<string> Current => _state.View.Fleet.KnownNames is [_, ..] names ? names : _saved;

    /// <summary>Writes them to the disk if they have changed. Not thread-safe.</summary>
    public void Save()
    {
        if (Current is var names && !names.SequenceEqual(_saved))
        {
            PrivateFile.Replace(_file, string.Join('\n', names));
            _saved = [.. names];
        }
    }

    private static string[] Parse(byte[] content) =>
        Encoding.UTF8.GetString(content).Split('\n') is var names && names.All(DomainName.IsValid)
            ? names
            : throw new FormatException("A line is not a domain name.");
}
