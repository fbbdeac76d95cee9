using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Fuzzing;

/// <summary>What visitors send to the subscription port.</summary>
public sealed class SubscriptionFuzzTests
{
    private const string Headers = " HTTP/1.1\r\nHost: vpn.example.com:443\r\nUser-Agent: clash.meta/1\r\nAccept: */*\r\n\r\n";

    [Test]
    public void Requests()
    {
        using var fleet = new FuzzFleet();
        using var voter = new FuzzVoter(fleet);
        Fuzzer.Run(
            300,
            ByteMutator.Of(
                $"GET /{FuzzFleet.Token}{Headers}",
                $"HEAD /{FuzzFleet.Token}/sing-box?a=1{Headers}",
                $"GET /{FuzzFleet.Token}/assign?cc=de{Headers}",
                $"GET /{FuzzFleet.Token}/assign{Headers}",
                $"GET /{FuzzFleet.Token} HTTP/1.0\r\naccept: text/html\r\nhost: [::1]\r\n\r\n",
                $"GET /a/%D8%B9/s%33?lang=de HTTP/1.1\r\nAccept: text/html\r\nAccept-Language: fa-IR,ru;q=0.8{Headers}",
                $"GET /json/s3{Headers}",
                $"GET /sub/{ShortToken("bob,1"u8.ToArray())}/links{Headers}"
            ),
            input =>
            {
                fleet.Reset();
                return SubscriptionRequest.Read(input) is { } request
                    && request != SubscriptionRequest.Unfinished
                    && request.Queries.Any(query => voter.Subscribe(query) is not null);
            }
        );
    }

    [Test]
    public void Tokens_that_a_panel_signed()
    {
        using var fleet = new FuzzFleet();
        using var voter = new FuzzVoter(fleet);
        var claims = new JsonMutator(["""{"sub":"bob","access":"subscription","iat":1767225600,"exp":1}"""]);
        Func<Random, byte[]> text = ByteMutator.Of("bob,1767225600");
        Fuzzer.Run(
            300,
            random => random.Next(2) == 0 ? claims.Next(random) : text(random),
            input => voter.Subscribe(new SubscriptionQuery(input is [(byte)'{', ..] ? Jwt(input) : ShortToken(input))) is not null
        );
    }

    [Test]
    public void Proxy_protocol_lines() =>
        Fuzzer.Run(
            2_000,
            ByteMutator.Of(
                "PROXY TCP4 203.0.113.9 10.0.0.1 50000 443\r\nGET /",
                "PROXY TCP6 2001:db8::9 ::1 50000 443\r\nGET /",
                "PROXY TCP6 2001:db8::9 10.0.0.1 50000 443\r\nGET /",
                "PROXY UNKNOWN\r\n"
            ),
            input =>
            {
                if (VisitorLine.Read(input) is not { } line)
                {
                    return false;
                }

                // The family of a version 2 header determines its length.
                Fuzzer.Require(line.In(2).Span[13..16] is [0, 0, 0] or [0x11, 0, 12] or [0x21, 0, 36], "the binary header is valid");
                return line.Source is not null;
            }
        );

    private static string ShortToken(byte[] content)
    {
        string text = Base64Url.EncodeToString(content);
        return text + Base64Url.EncodeToString(SHA256.HashData(Encoding.UTF8.GetBytes(text + FuzzVoter.PanelKey)))[..10];
    }

    private static string Jwt(byte[] claims)
    {
        string text = $"eyJhbGciOiJIUzI1NiJ9.{Base64Url.EncodeToString(claims)}";
        byte[] signature = HMACSHA256.HashData(Encoding.UTF8.GetBytes(FuzzVoter.PanelKey), Encoding.UTF8.GetBytes(text));
        return $"{text}.{Base64Url.EncodeToString(signature)}";
    }
}
