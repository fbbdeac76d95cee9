using System.Text;
using NexaLoak.Orchestrator.Features.Subscriptions.Page;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>An HTTP/1 request whose path may name a subscription.</summary>
/// <param name="IsHead">Whether only the headers are wanted.</param>
/// <param name="Queries">The possible readings of its path.</param>
internal sealed record SubscriptionRequest(bool IsHead, IReadOnlyList<SubscriptionQuery> Queries)
{
    /// <summary>The rest of a longer value is ignored.</summary>
    public const int MaxHeaderLength = 256;

    /// <summary>It may become one.</summary>
    public static SubscriptionRequest Unfinished { get; } = new(false, []);

    /// <summary>Whether the connection can take another request after this one.</summary>
    public bool KeepsAlive { get; init; }

    /// <summary>Whether the client can read a compressed response.</summary>
    public bool AcceptsGzip { get; init; }

    /// <summary>The <see cref="SubscriptionPath.DirectoryOf"/> its path.</summary>
    public string Directory { get; init; } = "";

    /// <summary>The visitor's address. Only the node's site is trusted to send it.</summary>
    public string ForwardedFor { get; init; } = "";

    private static ReadOnlySpan<byte> EndOfHead => "\r\n\r\n"u8;

    /// <summary>Reads what has come so far; <c>null</c> as soon as it is something else.</summary>
    public static SubscriptionRequest? Read(ReadOnlySpan<byte> sent)
    {
        if (!MayStartWith(sent, "GET /"u8) && !MayStartWith(sent, "HEAD /"u8))
        {
            return null;
        }

        int end = sent.IndexOf(EndOfHead);
        if (end < 0)
        {
            return Unfinished;
        }

        string[] lines = Encoding.UTF8.GetString(sent[..end]).Split("\r\n");
        if (lines[0].Split(' ') is not [var method, var target, var version] || SubscriptionPath.Read(target) is not [_, ..] readings)
        {
            return null;
        }

        var common = new SubscriptionQuery("")
        {
            Host = Header(lines, "host:"),
            Agent = Header(lines, "user-agent:"),
            Accept = Header(lines, "accept:"),
            Language = PageLanguage.Choose(target, Header(lines, "accept-language:")),
            Device = ClientDevice.Read(name => Header(lines, $"{name}:")),
        };
        bool hasMore = sent.Length > end + EndOfHead.Length || Header(lines, "content-length:") is not ("" or "0") || Header(lines, "transfer-encoding:").Length > 0;
        return new SubscriptionRequest(method == "HEAD", [.. readings.Select(one => common with { Token = one.Token, Form = one.Form })])
        {
            KeepsAlive = version == "HTTP/1.1" && !hasMore && !Header(lines, "connection:").Contains("close", StringComparison.OrdinalIgnoreCase),
            AcceptsGzip = Gzip.IsAcceptedBy(Header(lines, "accept-encoding:")),
            Directory = SubscriptionPath.DirectoryOf(target),
            ForwardedFor = Header(lines, "x-forwarded-for:"),
        };
    }

    private static bool MayStartWith(ReadOnlySpan<byte> sent, ReadOnlySpan<byte> start) => sent.StartsWith(start) || start.StartsWith(sent);

    private static string Header(string[] lines, string name)
    {
        string value = Array.Find(lines, line => line.StartsWith(name, StringComparison.OrdinalIgnoreCase))?[name.Length..].Trim() ?? "";
        return value[..Math.Min(value.Length, MaxHeaderLength)];
    }
}
