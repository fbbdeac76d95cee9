using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Xray.Profiles;

/// <summary>An entry whose title is a message for the user. Apps refuse a subscription without a server.</summary>
internal static class NoticeEntry
{
    /// <summary>Whether an entry is one.</summary>
    public static bool Is(ClientServer entry) => entry is { Host: "127.0.0.1", Port: 1 } && entry.Id == Guid.Empty.ToString();

    /// <summary>The entry. It never answers, so no traffic leaves without the VPN.</summary>
    public static ClientServer Of(string message) =>
        new()
        {
            Title = message,
            Location = message,
            Protocol = "vless",
            Host = "127.0.0.1",
            Port = 1,
            Id = Guid.Empty.ToString(),
        };
}
