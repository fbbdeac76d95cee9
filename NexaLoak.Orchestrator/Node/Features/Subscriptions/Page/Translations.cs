namespace NexaLoak.Orchestrator.Features.Subscriptions.Page;

/// <summary>The page's languages. The translations are model-written.</summary>
internal static class Translations
{
    public static readonly PageText English = new(
        Code: "en",
        Name: "English",
        Direction: "ltr",
        Language: "Language",
        Active: "Your account is active",
        OnHold: "Your account is ready",
        Expired: "This account has expired",
        OverQuota: "This account has used up its data",
        Disabled: "This account is disabled",
        NoServers: "This account has no servers",
        NoServersAdvice: "No server is set up for this account. Contact your provider.",
        HoldAdvice: "Your time starts when you first connect.",
        RenewAdvice: "Contact your provider to renew it.",
        QuotaAdvice: "Contact your provider for more data.",
        DisabledAdvice: "Contact your provider to enable it.",
        ThenUpdate: "Then update the subscription in your app.",
        Support: "Contact support",
        ValidUntil: "Valid until",
        ExpiredOn: "Expired on",
        DaysLeft: "Days left",
        Used: "Data used",
        Limit: "Data limit",
        NoLimit: "No limit",
        Reset: "Data resets on",
        Subscription: "Your subscription link",
        Copy: "Copy link",
        Copied: "Copied",
        CopyByHand: "Copy the selected text",
        KeepSecret: "Anyone with this link can use your account. Do not share it.",
        OpenInApp: "Open in an app",
        AppAdvice: "Install one of these apps, then tap its button.",
        QrCode: "QR code for another device",
        Servers: "Links to individual servers"
    );

    public static readonly PageText Russian = new(
        Code: "ru",
        Name: "Русский",
        Direction: "ltr",
        Language: "Язык",
        Active: "Подписка активна",
        OnHold: "Подписка готова к использованию",
        Expired: "Срок подписки истёк",
        OverQuota: "Трафик исчерпан",
        Disabled: "Подписка отключена",
        NoServers: "В подписке нет серверов",
        NoServersAdvice: "Для этой подписки не настроен ни один сервер. Обратитесь к продавцу.",
        HoldAdvice: "Срок начнётся с первого подключения.",
        RenewAdvice: "Чтобы продлить её, обратитесь к продавцу.",
        QuotaAdvice: "Чтобы добавить трафик, обратитесь к продавцу.",
        DisabledAdvice: "Чтобы включить её, обратитесь к продавцу.",
        ThenUpdate: "Затем обновите подписку в приложении.",
        Support: "Написать в поддержку",
        ValidUntil: "Действует до",
        ExpiredOn: "Дата окончания",
        DaysLeft: "Осталось дней",
        Used: "Использовано",
        Limit: "Лимит трафика",
        NoLimit: "Без ограничений",
        Reset: "Сброс трафика",
        Subscription: "Ссылка на подписку",
        Copy: "Копировать ссылку",
        Copied: "Скопировано",
        CopyByHand: "Скопируйте выделенный текст",
        KeepSecret: "Ссылка даёт доступ к вашей подписке. Никому её не передавайте.",
        OpenInApp: "Открыть в приложении",
        AppAdvice: "Установите одно из приложений и нажмите его кнопку.",
        QrCode: "QR-код для другого устройства",
        Servers: "Ссылки на отдельные серверы"
    );

    public static readonly PageText Persian = new(
        Code: "fa",
        Name: "فارسی",
        Direction: "rtl",
        Language: "زبان",
        Active: "اشتراک شما فعال است",
        OnHold: "اشتراک شما آماده است",
        Expired: "اشتراک شما منقضی شده است",
        OverQuota: "حجم اشتراک شما تمام شده است",
        Disabled: "اشتراک شما غیرفعال است",
        NoServers: "اشتراک شما هیچ سروری ندارد",
        NoServersAdvice: "هیچ سروری برای این اشتراک تنظیم نشده است. با فروشنده تماس بگیرید.",
        HoldAdvice: "مدت اشتراک از اولین اتصال شروع می‌شود.",
        RenewAdvice: "برای تمدید با فروشنده تماس بگیرید.",
        QuotaAdvice: "برای افزایش حجم با فروشنده تماس بگیرید.",
        DisabledAdvice: "برای فعال‌سازی با فروشنده تماس بگیرید.",
        ThenUpdate: "سپس اشتراک را در برنامه به‌روزرسانی کنید.",
        Support: "تماس با پشتیبانی",
        ValidUntil: "اعتبار تا",
        ExpiredOn: "تاریخ انقضا",
        DaysLeft: "روزهای باقی‌مانده",
        Used: "حجم مصرف‌شده",
        Limit: "حجم کل",
        NoLimit: "نامحدود",
        Reset: "بازنشانی حجم",
        Subscription: "لینک اشتراک شما",
        Copy: "کپی لینک",
        Copied: "کپی شد",
        CopyByHand: "متن انتخاب‌شده را کپی کنید",
        KeepSecret: "هر کس این لینک را داشته باشد می‌تواند از اشتراک شما استفاده کند. آن را به کسی ندهید.",
        OpenInApp: "باز کردن در برنامه",
        AppAdvice: "یکی از این برنامه‌ها را نصب کنید و سپس دکمهٔ آن را بزنید.",
        QrCode: "کد QR برای دستگاه دیگر",
        Servers: "لینک جداگانهٔ سرورها"
    );

    public static readonly PageText Chinese = new(
        Code: "zh",
        Name: "中文",
        Direction: "ltr",
        Language: "语言",
        Active: "您的订阅已生效",
        OnHold: "您的订阅已就绪",
        Expired: "您的订阅已过期",
        OverQuota: "您的流量已用完",
        Disabled: "您的订阅已停用",
        NoServers: "您的订阅没有可用的服务器",
        NoServersAdvice: "此订阅尚未配置任何服务器，请联系服务商。",
        HoldAdvice: "有效期从首次连接时开始计算。",
        RenewAdvice: "请联系服务商续费。",
        QuotaAdvice: "请联系服务商增加流量。",
        DisabledAdvice: "请联系服务商重新启用。",
        ThenUpdate: "然后在应用中更新订阅。",
        Support: "联系客服",
        ValidUntil: "有效期至",
        ExpiredOn: "过期时间",
        DaysLeft: "剩余天数",
        Used: "已用流量",
        Limit: "总流量",
        NoLimit: "不限",
        Reset: "流量重置时间",
        Subscription: "您的订阅链接",
        Copy: "复制链接",
        Copied: "已复制",
        CopyByHand: "请复制选中的文本",
        KeepSecret: "任何人都能通过此链接使用您的订阅，请勿分享。",
        OpenInApp: "在应用中打开",
        AppAdvice: "请先安装以下任一应用，再点击对应按钮。",
        QrCode: "供其他设备扫描的二维码",
        Servers: "各服务器的链接"
    );

    /// <summary>All languages, in the order of the switch.</summary>
    public static IReadOnlyList<PageText> All { get; } = [English, Russian, Persian, Chinese];

    /// <summary>The texts for a language tag such as <c>fa-IR</c>; <c>null</c> if there are none.</summary>
    public static PageText? Find(string tag)
    {
        string code = tag.Split('-', '_')[0];
        return All.FirstOrDefault(text => text.Code.Equals(code, StringComparison.OrdinalIgnoreCase));
    }
}
