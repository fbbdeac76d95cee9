using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Fleet.Access;

namespace NexaLoak.Orchestrator.Api.Pipeline;

/// <summary>
/// The declaration of an API operation. Its v2 route, its OpenAPI entry and its treatment in the pipeline follow from it.
/// </summary>
internal abstract class ApiOperation
{
    // Any client can call an operation without a scope, so its body must stay small.
    private const long MaxAnonymousBytes = 64 << 10;

    private readonly JsonSerializerContext _json;

    protected ApiOperation(JsonSerializerContext json, string id, string route, Scopes scope, string summary)
    {
        (_json, Id, Route, Scope, Summary) = (json, id, HttpRoute.Parse(route), scope, summary);
        IsSecurityEvent = IsWrite && scope == Scopes.Admin;
    }

    /// <summary>The OpenAPI operation ID, which also names it in the audit log.</summary>
    public string Id { get; }

    /// <summary>The method, and the path below /api/v2.</summary>
    public HttpRoute Route { get; }

    /// <summary>
    /// The scope that the caller needs. <see cref="Scopes.None"/> needs no token, and is neither audited nor deduplicated.
    /// </summary>
    public Scopes Scope { get; }

    /// <summary>A sentence for the API reference.</summary>
    public string Summary { get; }

    /// <summary>Whether it may change something.</summary>
    public bool IsWrite => Route.Method != HttpMethods.Get;

    /// <summary>Whether it needs no token unless the configuration closes the API.</summary>
    public bool IsOpen { get; init; }

    /// <summary>Whether it also runs without a leader. Such a run is not deduplicated, and only its commands are audited.</summary>
    public bool NeedsNoLeader { get; init; }

    /// <summary>Whether v2 answers 201.</summary>
    public bool Creates { get; init; }

    /// <summary>
    /// Whether the audit log keeps it as a security event. This is the default for admin writes. A read is audited only then.
    /// </summary>
    public bool IsSecurityEvent { get; init; }

    /// <summary>The name of the credential that the response shows once, such as "token". A repeated request gets 409.</summary>
    public string? Credential { get; init; }

    /// <summary>
    /// Whether it derives several commands from the current state, so that running it again completes an interrupted run.
    /// </summary>
    public bool IsResumable { get; init; }

    /// <summary>
    /// If set, the body is a file of at most this size that the handler reads, and the request's fields are in the query.
    /// </summary>
    public long? MaxUploadBytes { get; init; }

    /// <summary>The media type of a response that is not JSON. The handler then returns an <see cref="IResult"/>.</summary>
    public string? MediaType { get; init; }

    /// <summary>The record that a stream's events keep current, for the OpenAPI document.</summary>
    public JsonTypeInfo? EventType { get; init; }

    /// <summary>The request record.</summary>
    public abstract JsonTypeInfo RequestType { get; }

    /// <summary>The response record; <c>null</c> with a <see cref="MediaType"/>.</summary>
    public abstract JsonTypeInfo? ResponseType { get; }

    /// <summary>Whether v2 takes the request's fields as a JSON body.</summary>
    public bool HasJsonBody => IsWrite && Route.Method != HttpMethods.Delete && MaxUploadBytes is null;

    /// <summary>Adds a route that enforces this operation's scope and size limit.</summary>
    public void Map(IEndpointRouteBuilder routes, string prefix, HttpRoute route, object description, RequestDelegate serve)
    {
        IEndpointConventionBuilder endpoint = routes.MapMethods(prefix + route.Pattern, [route.Method], serve);
        var admission = new Admission(Scope, Scope) { IsOpen = IsOpen };
        long? maxBytes = MaxUploadBytes ?? (Scope == Scopes.None ? MaxAnonymousBytes : admission.MaxRequestBodySize);
        endpoint.WithMetadata(this, description, admission with { MaxRequestBodySize = maxBytes });
    }

    /// <summary>Runs the operation through the pipeline.</summary>
    public abstract Task<object> RunAsync(object request, RequestContext context);

    protected JsonTypeInfo<T> TypeInfoOf<T>() =>
        (JsonTypeInfo<T>?)_json.GetTypeInfo(typeof(T))
        ?? throw new InvalidOperationException($"Add [JsonSerializable(typeof({typeof(T).Name}))] to {_json.GetType().Name}.");
}

/// <summary>An operation with its handler. The handler returns a record, and reports errors by <see cref="OperatorException"/>.</summary>
internal sealed class ApiOperation<TRequest, TResponse>(
    JsonSerializerContext json,
    string id,
    string route,
    Scopes scope,
    string summary,
    Func<TRequest, RequestContext, Task<TResponse>> handler
) : ApiOperation(json, id, route, scope, summary)
    where TRequest : class
    where TResponse : class
{
    public ApiOperation(
        JsonSerializerContext json,
        string id,
        string route,
        Scopes scope,
        string summary,
        Func<TRequest, RequestContext, TResponse> handler
    )
        : this(json, id, route, scope, summary, (request, context) => Task.FromResult(handler(request, context))) { }

    /// <summary>The handler. Only the pipeline calls it.</summary>
    public Func<TRequest, RequestContext, Task<TResponse>> Handler => handler;

    /// <summary>Removes credentials from a response before it is stored, and in a dry run, where they would not work.</summary>
    public Func<TResponse, TResponse> WithoutSecrets { get; init; } = response => response;

    /// <summary>Puts the current credentials back into a stored response.</summary>
    public Func<TResponse, RequestContext, TResponse> WithSecrets { get; init; } = (response, _) => response;

    /// <summary>
    /// Reads the response from the state, for a retry of a request whose node failed between the change and its response.
    /// </summary>
    public Func<TRequest, RequestContext, TResponse>? Recover { get; init; }

    /// <inheritdoc/>
    public override JsonTypeInfo<TRequest> RequestType => TypeInfoOf<TRequest>();

    /// <inheritdoc/>
    public override JsonTypeInfo<TResponse>? ResponseType => MediaType is null ? TypeInfoOf<TResponse>() : null;

    /// <inheritdoc/>
    public override async Task<object> RunAsync(object request, RequestContext context) =>
        await context.Get<RequestPipeline>().RunAsync(this, (TRequest)request, context);
}
