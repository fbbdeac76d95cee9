using System.CommandLine;
using System.Text.Json;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Features.ControlChannel;
using Raft.Transport.Grpc.Security;

namespace NexaLoak.Orchestrator.Commands;

/// <summary>Signs <c>remove --seized</c> with the fleet's CA, so that exit nodes leave the server even if it has a majority.</summary>
internal static class SeizureSigner
{
    /// <summary>The signature; <c>null</c> without the CA's key. A failure is only a warning, because the lockout is urgent.</summary>
    public static async Task<string?> TrySignAsync(
        ParseResult arguments,
        OperatorClient node,
        string server,
        CancellationToken cancellation
    )
    {
        try
        {
            if (FindAuthority(arguments) is not { } directory)
            {
                return null;
            }

            using var authority = ClusterCertificateAuthority.Load(Path.Combine(directory, "ca.crt"), Path.Combine(directory, "ca.key"));
            NodeStatus status = JsonSerializer.Deserialize(await node.GetAsync("status", cancellation), ApiJson.Default.NodeStatus)!;
            return status.Cluster != authority.ClusterId ? throw new OperatorException($"The CA in {directory} belongs to another fleet.")
                : status.Nodes.FirstOrDefault(one => one.Name == server) is { } member
                    ? Convert.ToHexString(Expulsions.Sign(authority.Certificate, server, member.RaftId))
                : null;
        }
        catch (Exception error) when (error is OperatorException or CertificateException)
        {
            arguments.InvocationConfiguration.Error.WriteLine(
                $"nexaloak: the removal is not signed, so exit nodes may need 'nexaloak servers rejoin'. {error.Message}"
            );
            return null;
        }
    }

    // 'init' writes the CA beside the nodes' directories.
    private static string? FindAuthority(ParseResult arguments)
    {
        if (arguments.GetResult(AuthorityOption.Option) is { Implicit: false })
        {
            return AuthorityOption.Read(arguments);
        }

        string? beside = arguments.GetValue(LocalNode.Config) is { } path
            ? Path.GetFullPath($"{path}/{(File.Exists(path) ? "../.." : "..")}")
            : null;
        return WithKey(beside) ?? WithKey(AuthorityOption.Read(arguments));

        static string? WithKey(string? directory) =>
            directory is not null && File.Exists(Path.Combine(directory, "ca.key")) ? directory : null;
    }
}
