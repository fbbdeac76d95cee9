using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Doctor.Firewall;

/// <summary>
/// The output of <c>nft --json list ruleset</c>. A port counts as blocked only if no rule could let it in, so a rule that is not understood
/// never causes an error.
/// </summary>
internal sealed class NftRuleset
{
    private readonly JsonNode[] _inputChains;
    private readonly ILookup<string, JsonArray> _rules;

    /// <summary>Reads the ruleset.</summary>
    /// <exception cref="System.Text.Json.JsonException">It is not JSON.</exception>
    public NftRuleset(string json)
    {
        JsonArray items = JsonNode.Parse(json)?["nftables"] as JsonArray ?? [];
        _inputChains = [.. All("chain").Where(chain => $"{chain["hook"]}" == "input" && $"{chain["family"]}" is "ip" or "inet")];
        _rules = All("rule").ToLookup(rule => $"{TableOf(rule)} {rule["chain"]}", rule => rule["expr"] as JsonArray ?? []);

        IEnumerable<JsonNode> All(string kind) => items.Select(item => item?[kind]).OfType<JsonNode>();
    }

    private enum Outcome
    {
        Undecided,
        MayAccept,
        Drop,
        Return,
    }

    /// <summary>Whether any chain sees incoming packets.</summary>
    public bool FiltersInput => _inputChains.Length > 0;

    /// <summary>The chain that drops a port, as <c>FAMILY TABLE CHAIN</c>; <c>null</c> if every input chain may pass it.</summary>
    public string? FindBlockingChain(RequiredPort port) =>
        _inputChains
            .Where(chain =>
                Run(TableOf(chain), $"{chain["name"]}", port) is var outcome
                && (outcome == Outcome.Drop || (outcome == Outcome.Undecided && $"{chain["policy"]}" == "drop"))
            )
            .Select(chain => $"{TableOf(chain)} {chain["name"]}")
            .FirstOrDefault();

    private static string TableOf(JsonNode item) => $"{item["family"]} {item["table"]}";

    // The kernel refuses loops between chains, so the recursion ends.
    private Outcome Run(string table, string chain, RequiredPort port)
    {
        bool mayHaveReturned = false;
        foreach ((bool? matches, JsonObject verdict) in _rules[$"{table} {chain}"].SelectMany(rule => Verdicts(rule, port)))
        {
            Outcome outcome = matches is false ? Outcome.Undecided : Follow(table, verdict, port);
            if (outcome == Outcome.MayAccept)
            {
                return outcome;
            }

            if (outcome != Outcome.Undecided && matches is true)
            {
                return outcome == Outcome.Drop && !mayHaveReturned ? Outcome.Drop : Outcome.Undecided;
            }

            mayHaveReturned |= outcome == Outcome.Return;
        }

        return Outcome.Undecided;
    }

    private Outcome Follow(string table, JsonObject verdict, RequiredPort port) =>
        verdict.First() switch
        {
            ("drop" or "reject", _) => Outcome.Drop,
            ("return", _) => Outcome.Return,
            ("continue", _) => Outcome.Undecided,
            ("jump", var jump) => Run(table, $"{jump?["target"]}", port),
            ("goto", var jump) => Run(table, $"{jump?["target"]}", port) is var end and not Outcome.Undecided ? end : Outcome.Return,
            _ => Outcome.MayAccept,
        };

    // A rule has one verdict at most, and a verdict map one per key.
    private static IEnumerable<(bool? Matches, JsonObject Verdict)> Verdicts(JsonArray rule, RequiredPort port)
    {
        bool? matches = true;
        List<string> subjects = [];
        foreach (JsonObject statement in rule.OfType<JsonObject>())
        {
            switch (statement.First())
            {
                case ("match", { } match):
                    subjects.Add(NftMatch.Subject(match["left"]));
                    matches &= NftMatch.Test(subjects[^1], $"{match["op"]}", match["right"], port);
                    break;
                case ("vmap", { } map) when map["data"] is JsonObject data && data["set"] is JsonArray pairs:
                    foreach (JsonNode? pair in pairs)
                    {
                        yield return (matches & NftMatch.Test(NftMatch.Subject(map["key"]), "==", pair![0], port), pair[1]!.AsObject());
                    }

                    break;
                case ("accept", _) when port.IsPublic && subjects is ["ip saddr"]:
                    break;
                case ("accept" or "drop" or "reject" or "return" or "jump" or "goto" or "queue" or "vmap", _):
                    yield return (matches, statement);
                    break;
                case ("counter" or "log", _):
                    break;
                default:
                    // Such as a rate limit, or an extension of iptables.
                    matches = matches is false ? false : null;
                    break;
            }
        }
    }
}
