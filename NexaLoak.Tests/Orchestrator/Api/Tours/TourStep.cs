using NexaLoak.Orchestrator.Api.Pipeline;

namespace NexaLoak.Tests.Orchestrator.Api.Tours;

/// <summary>One call.</summary>
/// <param name="Operation">The operation.</param>
/// <param name="Fields">Its request as JSON. The runner puts each field in the path, the query or the body.</param>
/// <param name="Error">The expected error, such as "404 not_found"; <c>null</c> for success.</param>
internal sealed record TourStep(ApiOperation Operation, string Fields = "{}", string? Error = null)
{
    /// <summary>The body of an upload.</summary>
    public byte[]? Upload { get; init; }

    /// <summary>Whether only the dry run is sent, because the real call needs more than this fleet has.</summary>
    public bool IsDryRunOnly { get; init; }

    /// <summary>A condition that the runner waits for before the call.</summary>
    public Func<bool>? After { get; init; }

    /// <summary>Text that the response must contain.</summary>
    public string Contains { get; init; } = "";

    /// <summary>The response, once the step has run.</summary>
    public ApiReply? Reply { get; set; }
}
