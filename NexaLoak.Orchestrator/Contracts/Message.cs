using System.ComponentModel;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;

namespace NexaLoak.Orchestrator;

/// <summary>English text that a client can translate. A plain string converts to a message without a code, which stays English.</summary>
internal sealed record Message(
    [property: Description("The whole message in English.")] string Text,
    [property: Description("The stable key of its translation. Null for text that has none.")] string? Code = null,
    [property: Description("The values of the translation's {placeholders}.")] IReadOnlyDictionary<string, Message>? Args = null,
    [property: Description("If set, the message is these, concatenated.")] IReadOnlyList<Message>? Parts = null,
    [property: Description("The ID of an advised operation. The text is then its command, and the arguments are its known inputs.")]
        string? Operation = null
)
{
    public static implicit operator Message(string text) => new(text);

    /// <summary>
    /// A message with a code, which must be a literal and needs a translation in each file of <c>Node/Dashboard/messages</c>.
    /// The format of a hole names an argument, as in <c>{node.Name:server}</c>. A hole without one is English grammar.
    /// </summary>
    public static Message Of(string code, Builder text) => text.Build(code);

    /// <summary>Joins the messages that are not empty.</summary>
    public static Message Join(string separator, params IEnumerable<Message> messages)
    {
        Message[] parts = [.. messages.Where(one => one.Text.Length > 0).SelectMany(one => (Message[])[separator, one]).Skip(1)];
        return parts is [var only] ? only : new(string.Concat(parts.Select(part => part.Text)), Parts: parts);
    }

    /// <summary>"n1", "n1 and n2", or "n1, n2 and n3".</summary>
    public static Message List(IReadOnlyList<string> names) =>
        names.Count < 2 ? string.Concat(names) : Message.Of("and", $"{string.Join(", ", names.SkipLast(1)):first} and {names[^1]:last}");

    /// <inheritdoc/>
    public bool Equals(Message? other) => Text == other?.Text && Code == other.Code;

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Text, Code);

    /// <inheritdoc/>
    public override string ToString() => Text;

    /// <summary>Collects the text and the arguments of an interpolated string. Only the compiler calls it.</summary>
    [InterpolatedStringHandler]
    internal readonly struct Builder(int literalLength, int formattedCount)
    {
        private readonly StringBuilder _text = new(literalLength);
        private readonly Dictionary<string, Message> _args = new(formattedCount);

        public void AppendLiteral(string text) => _text.Append(text);

        public void AppendFormatted(object? value, string? format = null)
        {
            Message argument = value as Message ?? new(Convert.ToString(value, CultureInfo.InvariantCulture) ?? "");
            _text.Append(argument.Text);
            if (format is not null)
            {
                _args[format] = argument;
            }
        }

        public Message Build(string code)
        {
            if (ReleasedArgumentOf(code) is { } name)
            {
                IEnumerable<Message> inputs = _args.Values.Where(one => one.Operation is not null).SelectMany(one => one.Args!.Values);
                _args.TryAdd(name, inputs.FirstOrDefault(input => input.Text.Length > 0, ""));
            }

            return new(_text.ToString(), code, _args);
        }

        // Clients with translations of their own still read these, which ours have only inside an advised command.
        private static string? ReleasedArgumentOf(string code) =>
            code switch
            {
                "ask_user_to_test" or "check_probe" or "keep_or_delete" or "test_from_inside" => "name",
                "cancel_removal" or "delete_unless_used" or "join_under_other_name" or "remove_if_foreign" or "remove_now" => "server",
                "replace_instead" or "see_log" or "then_forget" or "undrain_working" => "server",
                "choose_engine" => "engine",
                "remove_country_name" => "country",
                _ => null,
            };
    }
}
