using System.Globalization;
using YamlDotNet.RepresentationModel;

namespace NexaLoak.Tests.Containers;

/// <summary>The KeyValue sample's Kubernetes manifest.</summary>
internal static class Manifest
{
    public const string Namespace = "shop";

    public static string Directory { get; } = Path.Combine(Repository.Root, "docs", "samples", "KeyValue", "kubernetes");

    public static YamlNode StatefulSet => Documents.Single(document => document.Text("kind") == "StatefulSet");

    public static YamlNode PodSpec => StatefulSet.At("spec.template.spec");

    public static YamlNode Container => PodSpec.Items("containers").Single();

    public static int Replicas => int.Parse(StatefulSet.Text("spec.replicas"), CultureInfo.InvariantCulture);

    public static IReadOnlyList<YamlNode> Documents { get; } = Load();

    public static string PodName(int ordinal) => $"{StatefulSet.Text("metadata.name")}-{ordinal}";

    /// <summary>The name that Kubernetes gives a pod in DNS.</summary>
    public static string DnsName(int ordinal) => $"{PodName(ordinal)}.{StatefulSet.Text("spec.serviceName")}.{Namespace}.svc.cluster.local";

    public static string MountPath(string volume) => Container.Named("volumeMounts", volume).Text("mountPath");

    /// <summary>A pod's environment variables, with references to earlier ones expanded as the kubelet does.</summary>
    public static Dictionary<string, string> Environment(int ordinal)
    {
        var fields = new Dictionary<string, string> { ["metadata.name"] = PodName(ordinal), ["metadata.namespace"] = Namespace };
        Dictionary<string, string> variables = [];
        foreach (YamlMappingNode variable in Container.Items("env").Cast<YamlMappingNode>())
        {
            variables[variable.Text("name")] = variable.Children.ContainsKey("value")
                ? variables.Aggregate(variable.Text("value"), (text, known) => text.Replace($"$({known.Key})", known.Value))
                : fields[variable.Text("valueFrom.fieldRef.fieldPath")];
        }

        return variables;
    }

    public static YamlNode At(this YamlNode node, string path) => path.Split('.').Aggregate(node, (parent, key) => parent[key]);

    public static string Text(this YamlNode node, string path) => ((YamlScalarNode)node.At(path)).Value!;

    public static IList<YamlNode> Items(this YamlNode node, string path) => ((YamlSequenceNode)node.At(path)).Children;

    public static YamlNode Named(this YamlNode node, string path, string name) =>
        node.Items(path).Single(item => item.Text("name") == name);

    private static YamlNode[] Load()
    {
        var stream = new YamlStream();
        using StreamReader file = File.OpenText(Path.Combine(Directory, "kv.yaml"));
        stream.Load(file);
        return [.. stream.Documents.Select(document => document.RootNode)];
    }
}
