using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Features.Users.Administration;

/// <summary>Checks that the requests about users share.</summary>
internal static class RequestChecks
{
    private const long MaxDays = UserCommands.LongestHoldMs / TimeSpan.MillisecondsPerDay;

    /// <summary>Refuses the request unless the condition holds.</summary>
    public static void Require(bool holds, Message otherwise)
    {
        if (!holds)
        {
            throw OperatorException.Invalid(otherwise);
        }
    }

    /// <summary>The error for typed text that a parser has refused.</summary>
    public static OperatorException Unreadable(string typed, Message problem) =>
        OperatorException.Invalid(Message.Join(" ", $"'{RequestBinder.Quote(typed)}'", problem));

    /// <summary>The milliseconds of a field that counts days.</summary>
    public static long? DaysToMs(double? days, string field)
    {
        Require(days is null or (>= 0 and <= MaxDays), $"'{field}' must be 0 to {MaxDays}.");
        return days is { } given ? (long)Math.Round(given * TimeSpan.MillisecondsPerDay) : null;
    }
}
