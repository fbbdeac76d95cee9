using System.Net;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Webhooks;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Webhooks;

/// <summary>The API for webhooks.</summary>
internal static class WebhookOperations
{
    private static readonly WebhooksJson Json = new(ContractJson.CreateOptions());
    private static readonly string[] PrivateNetworks = ["10.0.0.0/8", "100.64.0.0/10", "172.16.0.0/12", "192.168.0.0/16", "fc00::/7"];

    public static readonly ApiOperation<PageRequest, Page<WebhookResponse>> List = new(
        Json,
        "listWebhooks",
        "GET /webhooks",
        Scopes.Admin,
        "List webhooks with their queues and errors.",
        (request, context) => context.Page(request, context.Fleet.Webhooks, hook => hook.Key, hook => ToResponse(hook.Key, hook.Value))
    );

    public static readonly ApiOperation<WebhookRequest, WebhookResponse> Set = new(
        Json,
        "setWebhook",
        "PUT /webhooks/{name}",
        Scopes.Admin,
        "Add a webhook for user events, or replace its settings.",
        SetAsync
    );

    public static readonly ApiOperation<NameRequest, RemovedResponse> Delete = new(
        Json,
        "deleteWebhook",
        "DELETE /webhooks/{name}",
        Scopes.Admin,
        "Remove a webhook and its queue.",
        DeleteAsync
    )
    {
        Recover = (request, _) => new RemovedResponse(request.Name),
    };

    /// <summary>Adds the routes.</summary>
    public static void MapWebhooks(this IEndpointRouteBuilder routes) => routes.MapOperations(List, Set, Delete);

    private static async Task<WebhookResponse> SetAsync(WebhookRequest request, RequestContext context)
    {
        string secret = request.Secret.Trim();
        if (!WebhookSender.IsSecret(secret))
        {
            throw OperatorException.Invalid($"The secret must be one line of 1 to {FleetLimits.TextLength} ASCII characters.");
        }

        var settings = new WebhookSettings
        {
            Url = ReadUrl(request.Url),
            UsagePercents = { (request.UsagePercents ?? []).DefaultIfEmpty(80u).Distinct() },
            DaysLeft = { (request.DaysLeft ?? []).DefaultIfEmpty(3u).Distinct() },
            Actions = { (request.Events ?? []).Distinct() },
        };
        await context
            .Get<ISecretSealer>()
            .SendSealedAsync(
                Webhook.SecretName(request.Name),
                secret,
                (key, box) =>
                    new Command
                    {
                        SetWebhook = new()
                        {
                            Name = request.Name,
                            Settings = settings,
                            KeyNumber = key,
                            SealedSecret = box,
                        },
                    },
                context.Cancellation
            );
        return ToResponse(request.Name, context.Fleet.Webhooks.GetValueOrDefault(request.Name) ?? new Webhook(settings));
    }

    private static async Task<RemovedResponse> DeleteAsync(NameRequest request, RequestContext context)
    {
        await context.SendAsync(new Command { SetWebhook = new SetWebhook { Name = request.Name } });
        return new RemovedResponse(request.Name);
    }

    private static string ReadUrl(string text)
    {
        if (!Uri.TryCreate(text.Trim(), UriKind.Absolute, out Uri? url) || url is not { Scheme: "http" or "https", UserInfo: "" })
        {
            throw OperatorException.Invalid("Give a URL such as https://shop.example.com/hook, without a user name or a password.");
        }

        bool isPrivate =
            IPAddress.TryParse(url.Host, out IPAddress? host) && PrivateNetworks.Any(net => IPNetwork.Parse(net).Contains(host));
        return url.Scheme == Uri.UriSchemeHttps || url.IsLoopback || isPrivate
            ? url.AbsoluteUri
            : throw OperatorException.Invalid("Events contain users' links, so HTTP works only with a private IP address. Use https://.");
    }

    private static WebhookResponse ToResponse(string name, Webhook hook) =>
        new(
            name,
            hook.Settings.Url,
            hook.Settings.UsagePercents,
            hook.Settings.DaysLeft,
            hook.Settings.Actions,
            hook.Queue.Count,
            hook.Dropped,
            hook.Error.NullIfEmpty()
        );
}
