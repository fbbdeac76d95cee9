using System.ComponentModel.DataAnnotations;
using Microsoft.AspNetCore.Connections;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.ControlChannel.Exit;
using NexaLoak.Orchestrator.Features.Dns;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Processes;
using Raft.Core.Node;
using Raft.Core.Storage;
using Raft.Storage.Faster;
using Raft.Transport.Grpc.Security;

namespace NexaLoak.Orchestrator.Hosting;

/// <summary>Runs one node from its start until it is told to stop, and says in one line why it can't.</summary>
internal static partial class NodeHost
{
    /// <summary>Runs the node until the process is told to stop: as a voter or without a vote, and as the other one when the fleet wants that.</summary>
    /// <exception cref="OperatorException">It can't start, or could not go on.</exception>
    public static async Task RunAsync(NodeConfiguration written, LogFormat logFormat)
    {
        using ILoggerFactory loggers = LoggerFactory.Create(logging => NodeLogging.Configure(logging, logFormat));
        await using SystemdWatchdog? watchdog = SystemdWatchdog.Start(loggers);
        var standing = new Standing(written.DataDirectory, !written.Self.IsJoined, written.Tls.Certificate);
        string role;
        do
        {
            (role, standing.WantsRestart, standing.TakeoverEpoch) = (standing.Role, false, 0);
            NodeConfiguration configuration = written.Located(new LocalAddresses());
            await RunAsync(configuration.For(standing), standing, logFormat);
            await LocalRecovery.TakeOverAsync(configuration, standing.TakeoverEpoch);
        }
        while (standing.Role != role || standing.WantsRestart);
    }

    private static async Task RunAsync(NodeConfiguration configuration, Standing standing, LogFormat logFormat)
    {
        WebApplication app = await PrepareAsync(configuration, standing, logFormat);
        await using (app.ConfigureAwait(false))
        {
            string socket = OperatorSocket.PathIn(configuration.DataDirectory);
            string[] sockets = [socket, NodeServices.PageSocketOf(configuration), AdminSocket.PathIn(configuration.DataDirectory)];
            Array.ForEach(sockets, OperatorSocket.Clear);
            var dataPlane = app.Services.GetRequiredService<DataPlaneHandover>();
            await dataPlane.TakeOverAsync(runsEdgeProxy: configuration.Edge is { } edge && (standing.Votes || edge.IsEntry));
            if (await TryStartAsync(app))
            {
                Array.ForEach(sockets, OperatorSocket.Close);
                app.Services.GetRequiredService<DataPlaneLocator>().RefreshFiles();
            }

            await WaitForShutdownAsync(app);
            bool becomesEntry = standing.IsEntry && configuration.Edge is not { IsEntry: true };
            if (becomesEntry && app.Services.GetService<IServiceHost>() is { } engine)
            {
                // An engine that runs as a systemd unit would keep the port, and has its users on disk.
                await engine.StopAsync(CancellationToken.None);
                await engine.ConfigureAsync(content => content.Write("{}"u8), CancellationToken.None);
            }

            if (becomesEntry || app.Services.GetService<SessionController>() is { IsRemoved: true })
            {
                // Nobody who finds the machine later shall learn who its users were.
                Array.ForEach(Directory.GetFiles(configuration.RuntimeDirectory), File.Delete);
                await dataPlane.StopAllAsync();
            }
        }
    }

    // Everything that can be wrong with the node's own files is found before anything is heard of the node outside.
    private static async Task<WebApplication> PrepareAsync(NodeConfiguration configuration, Standing standing, LogFormat logFormat)
    {
        try
        {
            bool votes = standing.Votes;
            WebApplication app = NodeServices.Build(configuration, standing, logFormat);
            try
            {
                ILogger logger = app.Services.GetRequiredService<ILoggerFactory>().CreateLogger(typeof(NodeHost).FullName!);
                DataFolder.Close(configuration.DataDirectory, votes ? NodeServices.Storage(configuration).Directory : configuration.RuntimeDirectory, logger);
                NodeServices.Map(app);
                if (!votes)
                {
                    return app;
                }

                if (HeartbeatMargin.Complaint(configuration) is { } complaint)
                {
                    LogShortTimeout(logger, configuration.File, complaint);
                }

                var storage = app.Services.GetRequiredService<IRaftStorage>();
                _ = app.Services.GetRequiredService<RaftNode>();
                if (configuration.Dns.TokenFile is not null)
                {
                    bool isFirstStart = storage.Recovered.IsEmpty && !standing.HasChanged;
                    await app.Services.GetRequiredService<DomainAccess>().CheckAsync(isFirstStart);
                }

                return app;
            }
            catch (Exception)
            {
                await app.DisposeAsync();
                throw;
            }
        }
        catch (StorageOpenException error)
        {
            throw new OperatorException(error.Message, error);
        }
        catch (StorageCorruptedException error)
        {
            // The library's remedy knows neither the fleet's backups nor that an only voter cannot be replaced.
            string cause = error.Message.Split(" Replace this node")[0];
            throw new OperatorException(
                $"{cause} If the fleet still has a leader, remove this server with 'nexaloak servers remove', and add it again with "
                    + "'nexaloak up'. If this is the only voter, run 'nexaloak up USER@ADDRESS --restore' on your own machine.",
                error);
        }
        catch (Exception error) when (error is CertificateException or ValidationException)
        {
            throw new OperatorException(
                $"{configuration.File}, $.tls: {error.Message} Use the files that 'nexaloak node init' created for this node.", error);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new OperatorException(
                $"{configuration.DataDirectory} can't be used: {error.Message} Check the directory, its permissions and the disk.", error);
        }
    }

    /// <summary>Starts the node. Returns false when it was told to stop meanwhile, as a server is that gets its vote, or because a part of it has failed.</summary>
    internal static async Task<bool> TryStartAsync(WebApplication app)
    {
        try
        {
            await app.StartAsync();
            return true;
        }
        catch (IOException error) when (error.InnerException is AddressInUseException)
        {
            throw new OperatorException(
                $"{error.Message.TrimEnd('.')}. Another program, or another instance of this node, is using the port: "
                    + $"stop it, or change the port in the configuration.", error);
        }
        catch (System.Net.Sockets.SocketException error)
        {
            throw new OperatorException(
                $"A listen address cannot be bound: {error.Message}. In the configuration, api.listen and this node's "
                    + "\"raft\" in members (or raft.listen, if it is set) must be addresses of this machine.", error);
        }
        catch (OperationCanceledException) when (app.Lifetime.ApplicationStopping.IsCancellationRequested)
        {
            return false;
        }
    }

    private static async Task WaitForShutdownAsync(WebApplication app)
    {
        try
        {
            await app.WaitForShutdownAsync();
        }
        catch (OperationCanceledException error)
        {
            throw new OperatorException(
                "The node did not stop in time and was terminated. All acknowledged writes are on disk. Start it again as usual.", error);
        }
        catch (Exception error)
        {
            // The host rethrows the failure of a background service.
            throw StoppedAfter(app.Services.GetRequiredService<IRaft>().Status.Failure ?? error);
        }

        if (app.Services.GetRequiredService<IRaft>().Status.Failure is { } failure)
        {
            throw StoppedAfter(failure);
        }
    }

    private static OperatorException StoppedAfter(Exception failure)
    {
        string reason = (failure as AggregateException)?.InnerException?.Message ?? failure.Message;
        return new OperatorException(
            $"The node stopped after an error: {reason} Fix the cause and restart it. All acknowledged writes are on disk.", failure);
    }

    [LoggerMessage(LogLevel.Warning, "{File}, $.detection.contactTimeoutMs: {Complaint}")]
    private static partial void LogShortTimeout(ILogger logger, string file, string complaint);
}
