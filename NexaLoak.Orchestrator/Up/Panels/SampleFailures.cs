using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>The customers whose subscriptions the panel has not given, and what that means for the takeover.</summary>
internal sealed class SampleFailures
{
    private readonly List<Failure> _failures = [];

    /// <summary>The first error if several URLs have failed and the panel has properly refused none; otherwise <c>null</c>.</summary>
    public Exception? PanelError =>
        _failures.All(one => one.Error is not SubscriptionRefusedException) && _failures.DistinctBy(one => one.Url).Count() > 1
            ? _failures[0].Error
            : null;

    public void Add(PanelUser user, string url, Exception error) => _failures.Add(new(user, url, error));

    /// <summary>The error that a request would get again; <c>null</c> if it is worth sending.</summary>
    public Exception? Predict(PanelUser user, string url) =>
        _failures.Find(one => one.Url == url || (user.HasHardwareLimit && one.NamesHardwareId))?.Error;

    /// <summary>Adds a loss if the links of some inbounds are unknown, and names the other customers in notes.</summary>
    public void Report(PanelSetup setup, string[] unknownInbounds, bool hasSamples)
    {
        ILookup<bool, Failure> byLoss = _failures.ToLookup(one => one.User.Inbounds.Any(inbound => unknownInbounds.Contains(inbound.Tag)));
        foreach (IGrouping<string, Failure> same in byLoss[false].Where(one => !one.NeedsHardwareId).GroupBy(one => one.Cause))
        {
            string names = PanelReview.Some(same.Select(one => one.User.Record.Name));
            setup.Notes.Add($"The links of {names} are not compared with the panel's, because {same.Key}.");
        }

        if (byLoss[true].MaxBy(one => (one.NamesHardwareId, !one.NeedsHardwareId)) is { } example)
        {
            string what = hasSamples ? $"links to {Words.List(unknownInbounds)}" : "links";
            string unknown = hasSamples ? "Their hosts and fingerprints" : "Its hosts, fingerprints, formats and headers";
            string remedy = example.NeedsHardwareId
                ? "lift the hardware limit of one such customer in the panel"
                : "make the subscription URL of one such customer give a list of links";
            string later = example.NeedsHardwareId ? " After the takeover, set it again with 'nexaloak users edit NAME --devices N'." : "";
            setup.Losses.Add(
                $"The panel shows no customer's {what}, because {example.Cause}. {unknown} are therefore unknown, and updated links may "
                    + $"fail. To avoid that, {remedy}, for example of {example.User.Record.Name}.{later}"
            );
        }
    }

    private sealed record Failure(PanelUser User, string Url, Exception Error)
    {
        public bool NamesHardwareId => Error is SubscriptionRefusedException { NeedsHardwareId: true };

        // Some panels give no reason. The limit is then only a guess, which another customer's refusal outranks.
        public bool NeedsHardwareId => NamesHardwareId || (Error is SubscriptionRefusedException && User.HasHardwareLimit);

        public string Cause =>
            NeedsHardwareId
                ? "it requires a hardware ID, which would take one of the customer's slots"
                : $"{char.ToLowerInvariant(Error.Message[0])}{Error.Message[1..].TrimEnd('.')}";
    }
}
