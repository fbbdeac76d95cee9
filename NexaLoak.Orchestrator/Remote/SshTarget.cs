using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace NexaLoak.Orchestrator.Remote;

/// <summary>A server to log in to. The SSH client takes whatever is <c>null</c> from the operator's SSH config.</summary>
/// <param name="User">The account.</param>
/// <param name="Host">A host name, an alias from the SSH config, or an IP address without brackets.</param>
/// <param name="Port">The SSH port.</param>
/// <param name="IdentityFile">The private key.</param>
internal sealed record SshTarget(string? User, string Host, int? Port = null, string? IdentityFile = null)
{
    /// <summary>The name of this machine.</summary>
    public const string LocalHost = "localhost";

    /// <summary>Whether it is this machine, which needs no SSH. With a user or a port, it may be the end of a tunnel instead.</summary>
    public bool IsLocal => this is { User: null, Host: LocalHost, Port: null };

    /// <summary>Whether to trust and save an unknown host key without asking. A changed key is still refused.</summary>
    public bool AcceptNewHostKey { get; init; }

    /// <summary>The only host keys to accept, one on each line as in a <c>.pub</c> file; <c>null</c> to use <c>known_hosts</c>.</summary>
    public string? HostKeys { get; init; }

    /// <summary>The server's former name, whose settings in the operator's SSH config still apply; <c>null</c> for none.</summary>
    public string? ConfigHost { get; init; }

    /// <summary>Reads <c>[USER@]HOST[:PORT]</c>. An IPv6 address needs brackets if a port follows.</summary>
    /// <exception cref="OperatorException">The text has another form.</exception>
    public static SshTarget Parse(string text)
    {
        int at = text.LastIndexOf('@');
        string? user = at < 0 ? null : text[..at];
        string rest = text[(at + 1)..];
        int colon = IsIPv6(rest) || rest.EndsWith(']') ? -1 : rest.LastIndexOf(':');
        string host = colon < 0 ? rest : rest[..colon];
        bool hasBrackets = host is ['[', .., ']'];
        host = hasBrackets ? host[1..^1] : host;

        bool isHost = IsIPv6(host) ? hasBrackets || colon < 0 : !hasBrackets && IsName(host, "._-");
        if (!isHost || (user is not null && !IsName(user, "._-@")))
        {
            throw OperatorException.Invalid(
                $"'{text}' is not an SSH address. Write [USER@]HOST[:PORT], such as root@203.0.113.1 or admin@[2001:db8::1]:2222."
            );
        }

        if (colon < 0)
        {
            return new SshTarget(user, host);
        }

        return ushort.TryParse(rest.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out ushort port) && port > 0
            ? new SshTarget(user, host, port)
            : throw OperatorException.Invalid($"'{text}' has an invalid SSH port. Write a number from 1 to 65535 after the colon.");
    }

    /// <summary>The form that <see cref="Parse"/> reads.</summary>
    public override string ToString()
    {
        string host = Port is not null && Host.Contains(':') ? $"[{Host}]" : Host;
        return (User is null ? "" : $"{User}@") + host + (Port is null ? "" : $":{Port}");
    }

    /// <summary>The command with which the operator logs in, for messages.</summary>
    public string ToCommand() =>
        IsLocal
            ? "sudo -i"
            : "ssh "
                + (IdentityFile is null ? "" : $"-i {IdentityFile} ")
                + (Port is null ? "" : $"-p {Port} ")
                + (ConfigHost is null ? "" : $"-o HostName={Host} ")
                + (User is null ? "" : $"{User}@")
                + (ConfigHost ?? Host);

    // The SSH client would read a leading hyphen as an option, and passes names to a shell in ProxyCommand.
    private static bool IsName(string text, string punctuation) =>
        text is [not '-', ..] and { Length: <= 253 } && text.All(one => char.IsAsciiLetterOrDigit(one) || punctuation.Contains(one));

    private static bool IsIPv6(string text) =>
        IsName(text, ":.%") && IPAddress.TryParse(text, out IPAddress? address) && address.AddressFamily == AddressFamily.InterNetworkV6;
}
