using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Users;

namespace NexaLoak.Orchestrator.Demo.Processes;

/// <summary>A user's two credentials.</summary>
/// <param name="Id">Opens the VPN.</param>
/// <param name="Token">Opens the subscription.</param>
/// <param name="Url">The subscription's URL, if there is one.</param>
internal sealed record DemoUser(Guid Id, string Token, string? Url = null)
{
    /// <summary>A handler for subscriptions, which accepts the demo's certificate.</summary>
    public static SocketsHttpHandler CreateHandler() =>
        new()
        {
            UseProxy = false,
            SslOptions = { RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate?.Subject == "CN=vpn.example.com" },
        };

    /// <summary>Adds a user through the node with the given data directory.</summary>
    public static async Task<DemoUser> AddAsync(string dataDirectory, UserRequest request, CancellationToken cancellationToken)
    {
        using var node = new OperatorClient(dataDirectory);
        UserResponse user = await node.CallAsync(UserOperations.Create, request, cancellationToken);
        return new DemoUser(Guid.Parse(user.Uuid!), user.SubscriptionToken!, user.SubscriptionUrl);
    }
}
