using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Logging.Console;

namespace NexaLoak.Orchestrator.Hosting;

/// <summary>Puts the journal's priority before each line of another formatter, so that the line itself keeps its format.</summary>
internal sealed class JournalFormatter(IServiceProvider services, string innerName) : ConsoleFormatter(FormatterName)
{
    /// <summary>The name by which the console logger selects it.</summary>
    public const string FormatterName = "journal";

    // Resolved late, because this formatter is itself one of the registered ones.
    private ConsoleFormatter Inner => field ??= services.GetServices<ConsoleFormatter>().First(formatter => formatter.Name == innerName);

    /// <inheritdoc/>
    public override void Write<TState>(in LogEntry<TState> logEntry, IExternalScopeProvider? scopeProvider, TextWriter textWriter)
    {
        textWriter.Write(Journal.Prefix(logEntry.LogLevel));
        Inner.Write(logEntry, scopeProvider, textWriter);
    }
}
