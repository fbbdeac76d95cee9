namespace NexaLoak.Orchestrator.Commands;

/// <summary>A node on another machine, as the environment names it: <c>NEXALOAK_API</c> and <c>NEXALOAK_TOKEN</c>.</summary>
internal static class RemoteNode
{
    private const string ApiVariable = "NEXALOAK_API";
    private const string TokenVariable = "NEXALOAK_TOKEN";

    /// <summary>The token; <c>null</c> for none.</summary>
    public static string? Token => Environment.GetEnvironmentVariable(TokenVariable)?.Trim() is { Length: > 0 } token ? token : null;

    /// <summary>Where the node's API is, with the token for it; <c>null</c> where none is named.</summary>
    /// <exception cref="OperatorException">Only half of it is there, or it is malformed.</exception>
    public static (Uri Api, string Token)? FromEnvironment()
    {
        string? api = Environment.GetEnvironmentVariable(ApiVariable);
        return string.IsNullOrWhiteSpace(api) ? null
            : Token is not { } token ? throw new OperatorException(
                $"{ApiVariable} is set, but {TokenVariable} is not. Create a token on a voter with 'nexaloak admin tokens add NAME'.")
            : Uri.TryCreate(api.Trim(), UriKind.Absolute, out Uri? address) && address.Scheme is "http" or "https" ? (address, token)
            : throw new OperatorException($"{ApiVariable} is '{api}', which is not a URL. Use one such as https://n1.example.com:7480.");
    }
}
