using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Vpn;

/// <summary>The operator's part of the configuration of the fleet's VPN services.</summary>
internal sealed record VpnDocument
{
    /// <summary>Most bytes of a document in UTF-8.</summary>
    public const int MaxBytes = 256 << 10;

    /// <summary>Before the first one.</summary>
    public static VpnDocument None { get; } = new();

    /// <summary>1 for the first document, and one more for each that differs from the last; 0 before the first.</summary>
    public ulong Version { get; init; }

    /// <summary>As the operator wrote it, comments included, but with placeholders for its private values.</summary>
    public string Text { get; init; } = "";

    /// <summary>What it needs besides its text. It is shared between states: change only a clone.</summary>
    public ConfigInputs Inputs { get; init; } = new();

    /// <summary>The names that servers accept with it, the main one first. While it is empty, each server uses its configured name.</summary>
    public IReadOnlyList<string> Names { get; init; } = [];

    /// <summary>Name of the user who set it.</summary>
    public string Author { get; init; } = "";

    /// <summary>Name of the node that was asked to set it.</summary>
    public string Node { get; init; } = "";

    /// <summary>When it was set, in milliseconds since 1970-01-01 UTC by that node's clock.</summary>
    public long SetUnixMs { get; init; }

    /// <summary>When the first of the preceding configs with the same links was set; 0 if this one changed the links.</summary>
    public long SameLinksSinceUnixMs { get; init; }

    /// <summary>When a config last changed the users' links.</summary>
    public long LinksSetUnixMs => SameLinksSinceUnixMs == 0 ? SetUnixMs : SameLinksSinceUnixMs;

    /// <summary>Whether an operator has accepted that it may serve no user.</summary>
    public bool IsForced { get; init; }

    /// <summary><see cref="Names"/>, or else the configured name.</summary>
    public IReadOnlyList<string> NamesOr(string configured) => Names.Count > 0 ? Names : [configured];

    /// <summary>Whether both have the same text and inputs.</summary>
    public bool HasContentOf(VpnDocument other) => Text == other.Text && Inputs.Equals(other.Inputs);

    /// <summary>What a snapshot holds of it; <c>null</c> before the first one.</summary>
    public VpnRecord? ToRecord() => Version == 0 ? null : new VpnRecord
    {
        Version = Version,
        Document = Text,
        Names = { Names },
        Author = Author,
        Node = Node,
        SetUnixMs = SetUnixMs,
        SameLinksSinceUnixMs = SameLinksSinceUnixMs,
        IsForced = IsForced,
        Inputs = Inputs.CalculateSize() == 0 ? null : Inputs,
    };

    /// <summary>The document that <see cref="ToRecord"/> was called on.</summary>
    public static VpnDocument From(VpnRecord? record) => record is null ? None : new VpnDocument
    {
        Version = record.Version,
        Text = record.Document,
        Names = record.Names.ToArray(),
        Author = record.Author,
        Node = record.Node,
        SetUnixMs = record.SetUnixMs,
        SameLinksSinceUnixMs = record.SameLinksSinceUnixMs,
        IsForced = record.IsForced,
        Inputs = record.Inputs ?? None.Inputs,
    };
}
