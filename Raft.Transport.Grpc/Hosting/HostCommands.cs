using System.Runtime.ExceptionServices;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Raft.Core.Groups;
using Raft.Core.Hosting;
using Raft.Core.Node;
using Raft.Core.StateMachine;

namespace Raft.Transport.Grpc.Hosting;

/// <summary>
/// Carries out <see cref="RaftHostOptions.VerifyBackup"/>, <see cref="RaftHostOptions.Inspect"/> or <see cref="RaftHostOptions.Recover"/>
/// in place of a start. Thread-safe.
/// </summary>
/// <param name="services">The application's services.</param>
/// <param name="section">The section's path, which prefixes the keys in messages.</param>
internal sealed partial class HostCommands(IServiceProvider services, string section)
{
    private static readonly (string Name, string Value)[] Usages =
    [
        (nameof(RaftHostOptions.VerifyBackup), "FILE"),
        (nameof(RaftHostOptions.Inspect), "true"),
        (nameof(RaftHostOptions.Recover), "VALUE with the value that Inspect prints"),
    ];

    private readonly Lock _lock = new();
    private ExceptionDispatchInfo? _end;
    private bool _isRunning;
    private bool _mayStart;

    /// <summary>Reads the three keys for a node whose other options are set in code, so that its operator needs no new build.</summary>
    public static void ReadKeys(IConfigurationSection keys, RaftHostOptions options)
    {
        options.VerifyBackup ??= keys[nameof(options.VerifyBackup)];
        options.Recover ??= keys[nameof(options.Recover)];
        if (keys[nameof(options.Inspect)] is { } text)
        {
            string problem = $"{keys.Path}:Inspect '{text}' can't be read: write true or false.";
            options.Inspect |= bool.TryParse(text, out bool inspects)
                ? inspects
                : throw new OptionsValidationException(Options.DefaultName, typeof(RaftHostOptions), [problem]);
        }
    }

    /// <summary>Returns if the node is to start. Call it before anything of the node is created.</summary>
    /// <exception cref="HostAbortedException">A command has succeeded, and has printed its report.</exception>
    public void Run()
    {
        lock (_lock)
        {
            _end?.Throw();
            if (_isRunning)
            {
                throw new InvalidOperationException("A state machine that asks for the node or its groups cannot be created without them.");
            }

            RaftHostOptions options = services.GetRequiredService<IOptions<RaftHostOptions>>().Value;
            if (_mayStart)
            {
                return;
            }

            if (options is { VerifyBackup: null or "", Inspect: false, Recover: null or "" })
            {
                RefuseCommandWithoutValue();
                return;
            }

            try
            {
                _isRunning = true;
                RunCommand(options);
                _mayStart = true;
            }
            catch (Exception error)
            {
                StartRefusals.Note(error);
                _end = ExceptionDispatchInfo.Capture(error);
                throw;
            }
            finally
            {
                _isRunning = false;
            }
        }
    }

    /// <summary>Configuration drops a last argument that has no value, and an empty value means no command.</summary>
    private void RefuseCommandWithoutValue()
    {
        string[] arguments = [.. Environment.GetCommandLineArgs().Select(static argument => argument.TrimStart('-', '/'))];
        foreach ((string name, string value) in Usages)
        {
            string key = $"{section}:{name}";
            bool isEmpty = arguments.Contains($"{key}=", StringComparer.OrdinalIgnoreCase);
            int position = Array.FindIndex(arguments, argument => argument.Equals(key, StringComparison.OrdinalIgnoreCase));
            if (isEmpty || (position >= 0 && string.IsNullOrEmpty(arguments.ElementAtOrDefault(position + 1))))
            {
                var refusal = new InvalidOperationException(
                    $"--{key} has no value. Write --{key}={value}, or remove it to start the node."
                );
                StartRefusals.Note(refusal);
                throw refusal;
            }
        }
    }

    private void RunCommand(RaftHostOptions options)
    {
        if ((options.VerifyBackup is [_, ..] file ? Verify(file) : UseStorage(options)) is { } report)
        {
            Console.Out.WriteLine(report);
            throw StartRefusals.CreateOrderlyEnd();
        }

        LogNotRecovered(services.GetRequiredService<ILogger<RaftNode>>(), section);
    }

    private string? UseStorage(RaftHostOptions options)
    {
        var node = new StoppedNode(
            services.GetRequiredService<HostedNode>(),
            RaftServices.RequireStorage(services),
            services.GetService<IGroupStorage>(),
            section
        );

        // Services are created without await.
        return Task.Run(async () =>
                options.Inspect
                    ? await node.InspectAsync().ConfigureAwait(false)
                    : await node.RecoverOnceAsync(options.Recover!).ConfigureAwait(false)
            )
            .GetAwaiter()
            .GetResult();
    }

    private string Verify(string file)
    {
        try
        {
            return services.GetService<GroupMachines>() is { } groups
                ? BackupCheck.VerifyGroups(file, groups.Create, groups.Sessions)
                : BackupCheck.Verify(
                    file,
                    services.GetService<AsyncMachine>()?.Value ?? (object?)services.GetService<IStateMachine>() ?? new NoStateMachine()
                );
        }
        catch (InvalidDataException error)
        {
            throw new InvalidDataException($"{file} can't be restored. {error.Message}", error);
        }
        catch (OutOfMemoryException error)
        {
            throw new InvalidOperationException(
                $"There is not enough memory to verify {file}, which may well be intact. Raise the memory limit, or use another machine.",
                error
            );
        }
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "{Section}:Recover has no effect, because that recovery is done or belongs to another node. Remove the key"
    )]
    private static partial void LogNotRecovered(ILogger logger, string section);
}
