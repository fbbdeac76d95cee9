using Microsoft.Extensions.Logging.Console;

namespace NexaLoak.Orchestrator.Hosting;

/// <summary>Configures the log of a node.</summary>
internal static class NodeLogging
{
    /// <summary>Sets the log level and the output format.</summary>
    public static void Configure(ILoggingBuilder logging, LogFormat format, LogLevel level = LogLevel.Information)
    {
        const string Timestamp = "yyyy-MM-ddTHH:mm:ss.fffZ ";
        _ =
            format is LogFormat.Json
                ? logging.AddJsonConsole(options => (options.UseUtcTimestamp, options.TimestampFormat) = (true, Timestamp.TrimEnd()))
                : logging.AddSimpleConsole(options =>
                    (options.SingleLine, options.UseUtcTimestamp, options.TimestampFormat) = (true, true, Timestamp)
                );
        if (Journal.HasOutput)
        {
            string inner = format is LogFormat.Json ? ConsoleFormatterNames.Json : ConsoleFormatterNames.Simple;
            logging
                .Services.AddSingleton<ConsoleFormatter>(all => new JournalFormatter(all, inner))
                .Configure<ConsoleLoggerOptions>(options => options.FormatterName = JournalFormatter.FormatterName);
        }

        // Libraries stay quiet at the debug level: they log request paths and headers, which may hold secrets.
        logging.SetMinimumLevel(level > LogLevel.Information ? level : LogLevel.Information);
        logging.AddFilter("NexaLoak", level).AddFilter("Raft", level);
        logging.AddFilter("Microsoft", level > LogLevel.Warning ? level : LogLevel.Warning);

        // The caller logs a failed gRPC call.
        logging.AddFilter("Grpc", LogLevel.None);

        // A start that fails is reported in one line by the command itself.
        logging.AddFilter("Microsoft.Extensions.Hosting.Internal.Host", LogLevel.None);
    }
}
