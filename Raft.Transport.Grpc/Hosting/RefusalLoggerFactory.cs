using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Raft.Transport.Grpc.Hosting;

/// <summary>
/// The standard logger factory, except that the host logs a refused start with its reason instead of its stack trace. A log filter could
/// not do that, because it does not see the exception. All other loggers are the standard ones.
/// </summary>
internal sealed class RefusalLoggerFactory(
    IEnumerable<ILoggerProvider> providers,
    IOptionsMonitor<LoggerFilterOptions> filters,
    IOptions<LoggerFactoryOptions> options,
    IExternalScopeProvider? scopes = null
) : LoggerFactory(providers, filters, options, scopes), ILoggerFactory
{
    private const string HostCategory = "Microsoft.Extensions.Hosting.Internal.Host";

    /// <summary>Leaves an application's own factory in place.</summary>
    public static void ReplaceStandard(IServiceCollection services)
    {
        for (int i = 0; i < services.Count; i++)
        {
            if (services[i].ServiceType == typeof(ILoggerFactory) && services[i].ImplementationType == typeof(LoggerFactory))
            {
                services[i] = ServiceDescriptor.Singleton<ILoggerFactory, RefusalLoggerFactory>();
            }
        }
    }

    ILogger ILoggerFactory.CreateLogger(string categoryName) =>
        categoryName == HostCategory ? new HostLogger(CreateLogger(categoryName)) : CreateLogger(categoryName);

    private sealed class HostLogger(ILogger inner) : ILogger
    {
        private const string StartFailed = "HostedServiceStartupFaulted";

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => inner.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => inner.IsEnabled(logLevel);

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter
        )
        {
            // Nothing else sees the failure of the application's own server.
            if (eventId.Name == StartFailed && exception is not null)
            {
                StartRefusals.NoteBinding(exception, "the application's address", "the application's URLs");
            }

            if (StartRefusals.FindReason(exception) is not { } reason)
            {
                inner.Log(logLevel, eventId, state, exception, formatter);
            }
            else if (reason.Length > 0)
            {
                inner.Log(logLevel, eventId, state, exception: null, (text, _) => $"{formatter(text, null)}: {reason}");
            }
        }
    }
}
