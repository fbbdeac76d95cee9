using System.Text.Json;
using System.Text.Json.Serialization;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Features;

/// <summary>Stores the <see cref="SavedAddress"/> in the data directory.</summary>
internal sealed partial class AddressFile(string dataDirectory)
{
    private readonly string _file = Path.Combine(dataDirectory, "address.json");

    /// <summary>The saved address; <c>null</c> if it is missing or unreadable. The node then takes it from the fleet again.</summary>
    public SavedAddress? Read()
    {
        try
        {
            SavedAddress? saved = File.Exists(_file)
                ? JsonSerializer.Deserialize(File.ReadAllBytes(_file), Json.Default.SavedAddress)
                : null;
            return saved is { Configured.Length: > 0, Current: not null, Seen: not null } && FleetRules.IsAddress(saved.Current)
                ? saved
                : null;
        }
        catch (Exception error) when (error is JsonException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>The addresses that the node has asked the system to add to its interface.</summary>
    public string[] ReadManaged() =>
        Path.Combine(dataDirectory, "address", "wanted") is var file && File.Exists(file) ? File.ReadAllLines(file) : [];

    /// <summary>Writes the file unless it is up to date.</summary>
    public void Write(SavedAddress address)
    {
        string content = JsonSerializer.Serialize(address, Json.Default.SavedAddress);
        if (!File.Exists(_file) || File.ReadAllText(_file) != content)
        {
            PrivateFile.Replace(_file, content);
        }
    }

    [JsonSerializable(typeof(SavedAddress))]
    private sealed partial class Json : JsonSerializerContext;
}
