using System.Security.Cryptography;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Presets;

namespace NexaLoak.Orchestrator.Features.Vpn.Keys;

/// <summary>Draws the random values of REALITY.</summary>
internal static class RandomValues
{
    private const int KeyBytes = 32;
    private const int HexDigits = 16;

    extension(RealityKey)
    {
        public static RealityKey Generate() => new(RandomNumberGenerator.GetBytes(KeyBytes));
    }

    extension(RealityOptions)
    {
        public static RealityOptions From(JsonObject template) =>
            RealityOptions.From(template, () => RandomNumberGenerator.GetHexString(HexDigits, lowercase: true));
    }
}
