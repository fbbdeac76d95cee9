using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Secrets.Exposure;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Providers.Dns;

namespace NexaLoak.Orchestrator.Features.Secrets;

/// <summary>The API for the fleet's secrets. No response contains a secret's value.</summary>
internal static class SecretOperations
{
    private static readonly SecretsJson Json = new(ContractJson.CreateOptions());

    public static readonly ApiOperation<PageRequest, Page<SecretResponse>> List = new(
        Json,
        "listSecrets",
        "GET /secrets",
        Scopes.Admin,
        "List secrets by name.",
        (request, context) => context.Page(request, context.Fleet.Secrets.Secrets, one => one.Key, one => ToResponse(one.Key, one.Value))
    );

    public static readonly ApiOperation<SecretRequest, SecretResponse> Set = new(
        Json,
        "setSecret",
        "PUT /secrets/{name}",
        Scopes.Admin,
        "Set a secret.",
        SetAsync
    )
    {
        Recover = (request, context) => Describe(request.Name, context),
    };

    public static readonly ApiOperation<NameRequest, RemovedResponse> Delete = new(
        Json,
        "deleteSecret",
        "DELETE /secrets/{name}",
        Scopes.Admin,
        "Delete a secret.",
        DeleteAsync
    )
    {
        Recover = (request, _) => new RemovedResponse(request.Name),
    };

    /// <summary>Adds the routes.</summary>
    public static void MapSecrets(this IEndpointRouteBuilder routes) => routes.MapOperations(List, Set, Delete);

    private static async Task<SecretResponse> SetAsync(SecretRequest request, RequestContext context)
    {
        RequireRight(request.Name, context);

        // In v1 an empty value deletes the secret.
        if (request.Value.Length == 0 && !context.IsCompatibility)
        {
            throw OperatorException.Invalid("'value' is empty, so the secret was not changed. To remove a secret, use DELETE.");
        }

        if (request.Value.Length == 0)
        {
            await WarnOfLastTokenAsync(request.Name, context);
        }

        string value = Normalize(request.Name, request.Value, context);
        WarnOfUnusableSettings(request.Name, value, context);
        string? warning = request.Name switch
        {
            _ when value.Length == 0 => null,
            SecretNames.Cloudflare => await VerifyTokenAsync(value, context),
            SecretNames.DomainTls or SecretNames.AdminTls when context.Fleet.Secrets.Secrets.ContainsKey(SecretNames.Acme) =>
                "Automatic renewal is on, and may replace this certificate at any time. To keep it, run "
                    + "'nexaloak dns certificate disable'.",
            _ => SecretNameRules.TypoWarning(request.Name),
        };
        await context.Get<IFleetSecrets>().SetAsync(request.Name, value, context.Caller.Name, context.Cancellation);
        return Describe(request.Name, context) with { Warning = warning };
    }

    private static void WarnOfUnusableSettings(string name, string value, RequestContext context)
    {
        if (context.Get<IEnumerable<ISecretDocument>>().FirstOrDefault(one => one.SecretName == name)?.FindError(value) is { } error)
        {
            context.Warn($"The secret {name} holds a feature's settings. This value replaces them, and turns that feature off: {error}");
        }
    }

    private static Task<string?> VerifyTokenAsync(string token, RequestContext context) =>
        DnsTokenRules.RequireAsync(
            context.Get<IDnsTokenCheck>(),
            token,
            context.Fleet.MainName(context.Get<NodeDescription>().Domain),
            context.Fleet.Names.Served,
            context.Cancellation
        );

    private static async Task<RemovedResponse> DeleteAsync(NameRequest request, RequestContext context)
    {
        RequireRight(request.Name, context);
        await WarnOfLastTokenAsync(request.Name, context);
        await context.Get<IFleetSecrets>().SetAsync(request.Name, "", context.Caller.Name, context.Cancellation);
        return new RemovedResponse(request.Name);
    }

    private static async Task WarnOfLastTokenAsync(string name, RequestContext context)
    {
        if (
            name == SecretNames.Cloudflare
            && context.Fleet.Secrets.Secrets.ContainsKey(name)
            && await context.Get<TokenFile>().TryReadAsync(context.Cancellation) is null
        )
        {
            context.Warn(
                $"Without the secret {name}, this server cannot update DNS, because it has no token file. "
                    + $"To replace the token, run {Credential.RemedyFor(name)}."
            );
        }
    }

    // These hold scripts, the SSH keys of new servers, and the key that opens all other secrets.
    private static void RequireRight(string name, RequestContext context)
    {
        if (name is SecretNames.Clouds or SecretNames.SetUp or SecretNames.Backup)
        {
            context.RequireMayRunPrograms($"nexaloak secrets set {name}");
        }
    }

    private static SecretResponse Describe(string name, RequestContext context) =>
        context.Fleet.Secrets.Secrets.GetValueOrDefault(RevisionSecrets.Latest(context.Fleet, name)) is { } secret
            ? ToResponse(name, secret)
            : new SecretResponse(name, Timestamp.Of(context.NowUnixMs), context.Caller.Name);

    private static SecretResponse ToResponse(string name, SealedSecret secret) => new(name, Timestamp.Of(secret.SetUnixMs), secret.Author);

    private static string Normalize(string name, string text, RequestContext context) =>
        name switch
        {
            _ when text.Length == 0 => text,
            SecretNames.Cloudflare => ProviderTokenText.Parse(text)
                ?? throw OperatorException.Invalid(
                    $"The secret {name} must be one API token and nothing else, so it was not changed. Copy only the token from Cloudflare."
                ),
            SecretNames.DomainTls => DomainCertificateRules.Require(
                text,
                context.Fleet.NamesInUse(context.Get<NodeDescription>().Domain),
                Timestamp.Of(context.NowUnixMs),
                allowsSeveral: DomainHealth.HasSeparateCertificates(context.Fleet)
            ),
            SecretNames.AdminTls => context.Fleet.Names.Admin is { Length: > 0 } admin
                ? DomainCertificateRules.Require(text, [admin], Timestamp.Of(context.NowUnixMs), name)
                : throw OperatorException.Invalid("The fleet has no admin name. First run 'nexaloak dns admin NAME'."),
            SecretNames.AdminPath => throw OperatorException.Invalid(
                $"The fleet generates this secret. To replace it, run {Credential.RemedyFor(name)}."
            ),
            _ => text,
        };
}
