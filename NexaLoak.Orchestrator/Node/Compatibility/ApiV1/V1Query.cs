using System.Text.Json.Serialization.Metadata;

namespace NexaLoak.Orchestrator.Compatibility.ApiV1;

/// <summary>A record of v1 parameters, and its conversion to an operation's request.</summary>
internal sealed record V1Query(JsonTypeInfo Type, Func<object, object> ToRequest)
{
    /// <summary>Declares one.</summary>
    public static V1Query Of<TQuery>(JsonTypeInfo<TQuery> type, Func<TQuery, object> toRequest) =>
        new(type, query => toRequest((TQuery)query));
}
