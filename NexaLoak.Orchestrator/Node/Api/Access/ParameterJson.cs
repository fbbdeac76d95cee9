using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Api.Access;

/// <summary>What parameters of routes are made of: the description of the API needs to know.</summary>
[JsonSerializable(typeof(string))]
[JsonSerializable(typeof(string[]))]
[JsonSerializable(typeof(bool?))]
[JsonSerializable(typeof(int?))]
[JsonSerializable(typeof(uint?))]
[JsonSerializable(typeof(long?))]
[JsonSerializable(typeof(ulong?))]
internal sealed partial class ParameterJson : JsonSerializerContext;
