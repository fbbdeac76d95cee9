using System.CommandLine;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Subscriptions;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak admin branding</c>: the title and the support link that users see.</summary>
internal static class BrandingCommand
{
    private static readonly Option<string?> Title = new("--title")
    {
        Description = "The name of your service. An empty value restores the domain.",
        HelpName = "TEXT",
    };
    private static readonly Option<string?> Support = new("--support", "--support-url")
    {
        Description = "A URL, a Telegram @name or an email address. An empty value removes the link.",
        HelpName = "LINK",
    };
    private static readonly Option<string?> App = new("--app")
    {
        Description = "The app that the subscription page recommends, such as Streisand. An empty value restores the default.",
        HelpName = "NAME",
    };

    public static Command Build()
    {
        var command = new Command("branding", "Show or set the title and support link that users see.")
        {
            Title,
            Support,
            App,
            LocalNode.Config,
            LocalNode.Json,
        };
        command.WithExamples("nexaloak admin branding").SetAction(RunAsync);
        Command set = Verbs.Create("set", "Change the settings that you name.", Title, Support, App);
        set.WithExamples("nexaloak admin branding set --title 'Example VPN' --support https://example.com/help").SetAction(RunAsync);
        return command.With(set).WithDefaultVerb("nexaloak admin branding show", "Show them.");
    }

    private static Task<int> RunAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        var request = new UpdateBrandingRequest(arguments.GetValue(Title), arguments.GetValue(Support), arguments.GetValue(App));
        return request is (null, null, null)
            ? OperationCalls.PrintAsync(BrandingOperations.Get, new EmptyRequest(), arguments, cancellationToken)
            : OperationCalls.PrintAsync(BrandingOperations.Update, request, arguments, cancellationToken);
    }
}
