using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Hosting;

namespace NexaLoak.Orchestrator.Doctor;

/// <summary>The node that is looked at.</summary>
/// <param name="Configuration">Its configuration.</param>
/// <param name="Votes">Whether it votes, or will once it starts.</param>
/// <param name="IsRunning">Whether it answers.</param>
internal sealed record Patient(NodeConfiguration Configuration, bool Votes, bool IsRunning)
{
    /// <summary>What it reports; <c>null</c> while it does not run.</summary>
    public NodeStatus? Status { get; init; }

    /// <summary>Finds out whether the node runs.</summary>
    /// <exception cref="OperatorException">Its data can't be read.</exception>
    public static async Task<Patient> MeetAsync(NodeConfiguration configuration, CancellationToken cancellationToken)
    {
        try
        {
            var standing = new Standing(configuration.DataDirectory, !configuration.Self.IsJoined, configuration.Tls.Certificate);
            NodeStatus? status = await ReadStatusAsync(configuration, cancellationToken);
            return new Patient(configuration.For(standing), standing.Votes, IsRunning: status is not null) { Status = status };
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new OperatorException($"{configuration.DataDirectory} can't be read: {error.Message} Run the command as root or as the node's own user.", error);
        }
    }

    private static async Task<NodeStatus?> ReadStatusAsync(NodeConfiguration configuration, CancellationToken cancellationToken)
    {
        // An API with TLS or without open access answers only at the operator's socket without a token.
        bool isOpen = configuration.ApiTls is null && configuration.IsApiOpen;
        string? socket = isOpen ? null : OperatorSocket.PathIn(configuration.DataDirectory);
        using var client = new StatusClient(StatusClient.DefaultTimeout, socket);
        try
        {
            NodeStatus status = await client.GetAsync(new Uri(isOpen ? $"http://{configuration.Api}/" : "http://operator/"), cancellationToken);
            return status.Cluster == configuration.Cluster && status.Node == configuration.Self.Name ? status : null;
        }
        catch (IOException)
        {
            // Nobody there, or somebody else: the check of the ports tells which.
            return null;
        }
    }
}
