using System.CommandLine;
using NexaLoak.Orchestrator.Contracts;

namespace NexaLoak.Orchestrator.Commands;

/// <summary>Arguments that name an existing user or server. Completion offers names for any argument called USER or SERVER.</summary>
internal static class NameArguments
{
    public static Argument<string> User { get; } = new("USER") { Description = "The user's name." };

    public static Argument<string> Server { get; } = new("SERVER") { Description = "The server's name, as in 'nexaloak servers list'." };

    /// <summary>The request for an operation on <see cref="Server"/>.</summary>
    public static NameRequest ReadServer(ParseResult arguments) => new(arguments.GetRequiredValue(Server));
}
