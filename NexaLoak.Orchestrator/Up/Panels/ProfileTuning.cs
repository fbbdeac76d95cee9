using System.Text.Json;
using NexaLoak.Orchestrator.Compatibility.Panels;

namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>The settings that a panel adds to the connections in its Xray profiles. The fleet's paths come from its links.</summary>
/// <param name="HasFragment">Whether one splits its handshake.</param>
/// <param name="HasNoise">Whether one sends noise packets.</param>
/// <param name="HasMux">Whether one multiplexes.</param>
internal readonly record struct ProfileTuning(bool HasFragment, bool HasNoise, bool HasMux)
{
    /// <summary>Reads one config, or a list of them.</summary>
    public static ProfileTuning In(JsonElement profile)
    {
        IEnumerable<JsonElement> configs = profile.ValueKind is JsonValueKind.Array ? profile.EnumerateArray() : [profile];
        JsonElement[] outbounds = [.. configs.SelectMany(config => config.List("outbounds"))];

        // Depending on the version, they are masks of the stream, or settings of a freedom outbound.
        return new(
            outbounds.Any(outbound => HasMask(outbound, "fragment") || Part(Part(outbound, "settings"), "fragment").Has("length")),
            outbounds.Any(outbound => HasMask(outbound, "noise") || Part(outbound, "settings").List("noises").Length > 0),
            outbounds.Any(outbound => Part(outbound, "mux").Keyword("enabled") == "true")
        );
    }

    /// <summary>Names what the profiles have, and the fleet's will lack.</summary>
    public static void Report(ProfileTuning[] profiles, PanelSample[] samples, PanelSetup setup)
    {
        bool linksHaveFragment = samples.SelectMany(sample => sample.Answer.Links).Any(link => PanelLink.Parse(link)?.Fragment.Length > 0);
        if (profiles.Any(profile => profile.HasFragment) && !linksHaveFragment)
        {
            setup.Losses.Add(
                "The panel's JSON profiles split the TLS handshake, and its links do not, so the fleet's profiles will not. To keep that, "
                    + "run 'nexaloak vpn paths add --fragment BYTES,MS' after the takeover."
            );
        }

        if (profiles.Any(profile => profile.HasNoise))
        {
            setup.Losses.Add("The panel's JSON profiles send noise packets, which the fleet's profiles cannot.");
        }

        if (profiles.Any(profile => profile.HasMux))
        {
            setup.Notes.Add("The panel's JSON profiles use mux. The fleet's do not, so apps open more connections.");
        }
    }

    private static bool HasMask(JsonElement outbound, string type) =>
        Part(Part(outbound, "streamSettings"), "finalmask") is var masks
        && masks.List("tcp").Concat(masks.List("udp")).Any(mask => mask.Keyword("type") == type);

    private static JsonElement Part(JsonElement owner, string name) =>
        owner.ValueKind is JsonValueKind.Object && owner.TryGetProperty(name, out JsonElement part) ? part : default;
}
