using System.Globalization;

namespace NexaLoak.Orchestrator.Doctor.Firewall;

/// <summary>The output of <c>ufw status verbose</c>. A port counts as blocked only if no rule could let it in.</summary>
internal sealed class UfwStatus(string text)
{
    private readonly Rule[] _rules =
    [
        .. text.Split('\n').Where(line => !line.Contains("(v6)", StringComparison.Ordinal)).Select(ParseRule).OfType<Rule>(),
    ];

    /// <summary>Whether ufw filters at all.</summary>
    public bool IsActive => text.Contains("Status: active", StringComparison.Ordinal);

    /// <summary>Whether it drops the packets that a relay forwards. Rules for the mesh's interfaces do not cover those.</summary>
    public bool BlocksForwarding =>
        IsActive && !Allows("routed") && !_rules.Any(rule => rule is { Direction: "FWD", IsAllow: true, IsInternal: false });

    /// <summary>Whether it blocks a port. The first matching rule decides.</summary>
    public bool Blocks(RequiredPort port) =>
        IsActive && !(_rules.FirstOrDefault(rule => rule.Direction == "IN" && Decides(rule, port))?.IsAllow ?? Allows("incoming"));

    private bool Allows(string direction) => text.Contains($"allow ({direction})", StringComparison.Ordinal);

    private static bool Decides(Rule rule, RequiredPort port)
    {
        // The destination is "[ADDRESS] [PORTS][/PROTOCOL] [(PROFILE)] [on INTERFACE]".
        string[] target = [.. rule.To.TakeWhile(word => word != "on" && !word.StartsWith('('))];
        string[] last = target[^1].Split('/');
        bool namesPorts = last[0].All(sign => char.IsAsciiDigit(sign) || sign is ',' or ':');
        bool isOtherProtocol = last[^1] is "tcp" or "udp" && last[^1] != port.Protocol;
        if (rule.IsInternal || isOtherProtocol || (namesPorts && !last[0].Split(',').Any(range => Covers(range, port.Number))))
        {
            return false;
        }

        bool isFromAnywhere = rule.From[0].StartsWith("Anywhere", StringComparison.Ordinal);
        bool isToAnywhere = target.Length == 1 && (namesPorts || last[0] == "Anywhere") && !rule.To.Contains("on");
        return rule.IsAllow ? isFromAnywhere || namesPorts || !port.IsPublic : isFromAnywhere && isToAnywhere;
    }

    private static bool Covers(string range, int port) =>
        range.Split(':') is var ends
        && int.Parse(ends[0], CultureInfo.InvariantCulture) <= port
        && port <= int.Parse(ends[^1], CultureInfo.InvariantCulture);

    private static Rule? ParseRule(string line)
    {
        string[] words = line.Split('#')[0].Split(' ', StringSplitOptions.RemoveEmptyEntries);
        int action = Array.FindIndex(words, word => word is "ALLOW" or "LIMIT" or "DENY" or "REJECT");
        return action > 0 && action + 2 < words.Length
            ? new Rule(words[..action], words[action] is "ALLOW" or "LIMIT", words[action + 1], words[(action + 2)..])
            : null;
    }

    private sealed record Rule(string[] To, bool IsAllow, string Direction, string[] From)
    {
        public bool IsInternal => To.Concat(From).SkipWhile(word => word != "on").Any(InternalInterfaces.Contains);
    }
}
