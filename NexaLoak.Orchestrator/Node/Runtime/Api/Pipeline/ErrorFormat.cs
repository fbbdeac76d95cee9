using NexaLoak.Orchestrator.Contracts;

namespace NexaLoak.Orchestrator.Api.Pipeline;

/// <summary>Metadata of a route whose errors, including those of the gate, have another product's format.</summary>
internal sealed record ErrorFormat(Func<ApiError, string, IResult> Render);
