using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Doctor.Firewall;

/// <summary>Compares the first packet of an IPv4 connection from outside with a match in the JSON of nftables.</summary>
internal static class NftMatch
{
    private const int Tcp = 6;
    private const int Udp = 17;

    /// <summary>What a match looks at, such as <c>tcp dport</c> or <c>ct state</c>; empty for anything unusual.</summary>
    public static string Subject(JsonNode? left) =>
        left is not JsonObject expression ? ""
        : expression["payload"] is { } payload ? $"{payload["protocol"]} {payload["field"]}"
        : expression["meta"] is { } meta ? $"meta {meta["key"]}"
        : expression["ct"] is { } tracking ? $"ct {tracking["key"]}"
        : "";

    /// <summary>Whether it matches; <c>null</c> if that depends on something unknown, such as the sender.</summary>
    public static bool? Test(string subject, string operation, JsonNode? right, RequiredPort port)
    {
        string header = subject.Split(' ')[0];
        if (header is "ip6" or "icmp" or "icmpv6" or "igmp" || (header is "tcp" or "udp" && header != port.Protocol))
        {
            return false;
        }

        JsonNode? operand = right is JsonObject set && set.ContainsKey("set") ? set["set"] : right;
        JsonNode?[] values = operand is JsonArray many ? [.. many] : [operand];
        bool? isEqual = subject switch
        {
            _ when values.Any(value => $"{value}".StartsWith('@')) => null,
            "tcp dport" or "udp dport" or "th dport" => Any(values, value => Covers(value, port.Number)),
            "meta l4proto" or "ip protocol" => Any(values, value =>
                Is(value, port.Protocol) || Covers(value, port.Protocol == "tcp" ? Tcp : Udp) is true
            ),
            "meta nfproto" => Any(values, value => Is(value, "ipv4")),
            "ct state" => Any(values, value => Is(value, "new")),
            "meta iif" or "meta iifname" => Any(values, value => InternalInterfaces.Contains($"{value}") ? false : null),
            _ => null,
        };
        return operation switch
        {
            "==" or "in" => isEqual,
            "!=" => !isEqual,
            _ => null,
        };
    }

    private static bool? Any(JsonNode?[] values, Func<JsonNode?, bool?> test) =>
        values.Aggregate((bool?)false, (any, value) => any | test(value));

    private static bool Is(JsonNode? value, string word) => value is JsonValue && value.ToString() == word;

    private static bool? Covers(JsonNode? value, int number) =>
        value switch
        {
            JsonValue one when one.TryGetValue(out int own) => own == number,
            JsonObject range
                when range["range"] is JsonArray and [JsonValue low, JsonValue high]
                    && low.TryGetValue(out int first)
                    && high.TryGetValue(out int last) => first <= number && number <= last,
            _ => null,
        };
}
