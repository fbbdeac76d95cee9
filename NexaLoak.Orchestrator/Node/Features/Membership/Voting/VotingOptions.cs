using NexaLoak.Orchestrator.Configuration;

namespace NexaLoak.Orchestrator.Features.Membership.Voting;

/// <summary>When another server takes over a vote.</summary>
internal sealed record VotingOptions
{
    /// <summary>How long a voter has to be silent until a spare takes its place. A restart, or a short outage of a data centre, is no reason.</summary>
    public TimeSpan ReplaceAfter { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>How long a server has to have been well before it may vote.</summary>
    public TimeSpan ProvenAfter { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>How many spares the status asks for, while the fleet has servers to admit.</summary>
    public int Spares { get; init; } = Fleet.Membership.Spares.DefaultCount;

    /// <summary>How long a server may take to come to vote.</summary>
    public TimeSpan ChangeTimeout { get; init; } = TimeSpan.FromMinutes(3);

    /// <summary>Reads section <c>voting</c> of the configuration.</summary>
    /// <exception cref="OperatorException">It can't be used.</exception>
    public static VotingOptions Read(SettingsSection section)
    {
        var defaults = new VotingOptions();
        VotingOptions options = defaults with
        {
            ReplaceAfter = section.Milliseconds("replaceAfterMs", 1_000, 86_400_000, defaults.ReplaceAfter),
            ProvenAfter = section.Milliseconds("provenAfterMs", 0, 86_400_000, defaults.ProvenAfter),
            Spares = section.Number("spares", 0, 9, defaults.Spares),
        };
        section.Close();
        return options;
    }
}
