using System.Buffers.Text;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Providers.Certificates.Acme;

/// <summary>Has certificates made by Let's Encrypt and all others that speak ACME (RFC 8555), for names that are proven by DNS.</summary>
internal sealed class AcmeClient(HttpClient http, TimeProvider time) : ICertificateAuthority
{
    private const string Done = "valid";

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ProcessingLimit = TimeSpan.FromMinutes(2);

    /// <inheritdoc/>
    public async Task<string> IssueAsync(CertificateOrder order, Func<string, IReadOnlyCollection<string>, Task> prove, CancellationToken cancellationToken)
    {
        try
        {
            AcmeSession session = await AcmeSession.OpenAsync(http, time, order, cancellationToken).ConfigureAwait(false);
            AcmeAnswer made = await CreateOrderAsync(session, order, cancellationToken).ConfigureAwait(false);
            await ProveAsync(session, made.Body, prove, cancellationToken).ConfigureAwait(false);

            var request = new CertificateRequest($"CN={order.Names[0]}", order.Key, HashAlgorithmName.SHA256);
            var names = new SubjectAlternativeNameBuilder();
            foreach (string name in order.Names)
            {
                names.AddDnsName(name);
            }

            request.CertificateExtensions.Add(names.Build());
            var wish = new JsonObject { ["csr"] = Base64Url.EncodeToString(request.CreateSigningRequest()) };
            await session.PostAsync(made.Body.Text("finalize"), wish, cancellationToken).ConfigureAwait(false);
            JsonElement ready = await WaitAsync(session, made.Location, "the certificate", cancellationToken).ConfigureAwait(false);
            return RequireChain((await session.PostAsync(ready.Text("certificate"), content: null, cancellationToken).ConfigureAwait(false)).Content);
        }
        catch (Exception error) when (IsBadResponse(error, cancellationToken))
        {
            throw BadResponse(order.Authority, error);
        }
    }

    /// <inheritdoc/>
    public async Task<RenewalWindow?> GetRenewalWindowAsync(Uri authority, string certificateId, CancellationToken cancellationToken)
    {
        try
        {
            JsonElement directory = (await AcmeAnswer.GetAsync(http, authority, time, cancellationToken).ConfigureAwait(false)).Body;
            if (!directory.TryGetProperty("renewalInfo", out _))
            {
                return null;
            }

            var url = new Uri($"{directory.Text("renewalInfo").TrimEnd('/')}/{certificateId}");
            AcmeAnswer info = await AcmeAnswer.GetAsync(http, url, time, cancellationToken).ConfigureAwait(false);
            JsonElement window = info.Body.GetProperty("suggestedWindow");
            DateTimeOffset start = window.GetProperty("start").GetDateTimeOffset(), end = window.GetProperty("end").GetDateTimeOffset();
            return start < end
                ? new RenewalWindow(start, end, info.RetryAfter)
                : throw new CertificateAuthorityException($"{authority.Host} returned a renewal window that does not end after its start.");
        }
        catch (Exception error) when (IsBadResponse(error, cancellationToken))
        {
            throw BadResponse(authority, error);
        }
    }

    private static bool IsBadResponse(Exception error, CancellationToken cancellationToken) =>
        error is HttpRequestException or JsonException or KeyNotFoundException or InvalidOperationException
            or FormatException or NotSupportedException or CryptographicException
        || (error is OperationCanceledException && !cancellationToken.IsCancellationRequested);

    private static CertificateAuthorityException BadResponse(Uri authority, Exception error) =>
        new($"{authority.Host} did not return a valid ACME response: {OutgoingHttp.MessageOf(error)}", error) { IsTransient = true };

    private static async Task<AcmeAnswer> CreateOrderAsync(AcmeSession session, CertificateOrder order, CancellationToken cancellationToken)
    {
        var identifiers = new JsonArray([.. order.Names.Select(name => new JsonObject { ["type"] = "dns", ["value"] = name })]);
        var request = new JsonObject { ["identifiers"] = identifiers };
        if (order.Replaces is not null && session.HasRenewalInfo)
        {
            try
            {
                request["replaces"] = order.Replaces;
                return await session.PostAsync(session.Place("newOrder"), request, cancellationToken).ConfigureAwait(false);
            }
            catch (CertificateAuthorityException refusal) when (refusal is { Status: not 429, RetryAfter: null })
            {
                // The certificate was replaced already, or another account or CA issued it. A plain order reports any other cause.
                request.Remove("replaces");
            }
        }

        return await session.PostAsync(session.Place("newOrder"), request, cancellationToken).ConfigureAwait(false);
    }

    // The result replaces the certificate of every server. ImportFromPem skips a block that is cut off, so the blocks are counted.
    private static string RequireChain(string pem)
    {
        var chain = new X509Certificate2Collection();
        chain.ImportFromPem(pem);
        foreach (X509Certificate2 certificate in chain)
        {
            certificate.Dispose();
        }

        return chain.Count > 0 && chain.Count == pem.AsSpan().Count("-----BEGIN") && pem.AsSpan().TrimEnd().EndsWith("-----END CERTIFICATE-----")
            ? pem
            : throw new CertificateAuthorityException("The CA's response is not a complete certificate chain. Try again later.")
            {
                IsTransient = true,
            };
    }

    private async Task ProveAsync(AcmeSession session, JsonElement order, Func<string, IReadOnlyCollection<string>, Task> prove, CancellationToken cancellationToken)
    {
        var open = new List<(string Name, string Text, string Challenge, string Authorization)>();
        foreach (JsonElement place in order.GetProperty("authorizations").EnumerateArray())
        {
            JsonElement authorization = (await session.PostAsync(place.GetString()!, content: null, cancellationToken).ConfigureAwait(false)).Body;
            if (authorization.Text("status") != Done)
            {
                JsonElement challenge = authorization.GetProperty("challenges").EnumerateArray().First(one => one.Text("type") == "dns-01");
                string name = $"_acme-challenge.{authorization.GetProperty("identifier").Text("value")}";
                open.Add((name, session.ProofOf(challenge.Text("token")), challenge.Text("url"), place.GetString()!));
            }
        }

        if (open.Count == 0)
        {
            return;
        }

        // A name and all names below it are proven at the same place.
        foreach (IGrouping<string, string> texts in open.ToLookup(one => one.Name, one => one.Text))
        {
            await prove(texts.Key, [.. texts]).ConfigureAwait(false);
        }

        foreach ((_, _, string challenge, string authorization) in open)
        {
            await session.PostAsync(challenge, [], cancellationToken).ConfigureAwait(false);
            await WaitAsync(session, authorization, "the DNS challenge", cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<JsonElement> WaitAsync(AcmeSession session, string place, string what, CancellationToken cancellationToken)
    {
        for (TimeSpan waited = TimeSpan.Zero; ;)
        {
            AcmeAnswer answer = await session.PostAsync(place, content: null, cancellationToken).ConfigureAwait(false);
            JsonElement state = answer.Body;
            switch (state.Text("status"))
            {
                case Done:
                    return state;
                case "invalid":
                    throw new CertificateAuthorityException($"The CA rejected {what}: {AcmeSession.Explain(state)}");
            }

            TimeSpan pause = answer.RetryAfter is { } asked && asked > Pause ? asked : Pause;
            waited += pause;
            if (waited >= ProcessingLimit)
            {
                throw new CertificateAuthorityException($"The CA did not finish processing {what} in time. Try again later.")
                {
                    IsTransient = true,
                    RetryAfter = answer.RetryAfter,
                };
            }

            await Task.Delay(pause, time, cancellationToken).ConfigureAwait(false);
        }
    }
}
