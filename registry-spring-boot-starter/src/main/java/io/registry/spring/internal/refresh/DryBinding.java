package io.registry.spring.internal.refresh;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.convert.ConversionFailedException;

/**
 * Has Spring Boot's binder, which knows the application's converters, convert the properties of a bean without calling
 * its constructor or any of its methods. Only a failed conversion counts, since all else may depend on those calls.
 *
 * <p><b>Threading</b>: one run at a time; other threads bind as usual meanwhile.
 */
final class DryBinding implements ConfigurationPropertiesBindHandlerAdvisor {

    private record Run(Thread thread, boolean byConstructor) {}

    private volatile @Nullable Run next;

    /** Makes the first binding of {@code binding} dry. A further one is that of a bean which a converter has asked for. */
    void run(boolean byConstructor, Runnable binding) {
        next = new Run(Thread.currentThread(), byConstructor);
        try {
            binding.run();
        } finally {
            next = null;
        }
    }

    @Override
    public BindHandler apply(BindHandler usual) {
        Run run = next;
        if (run == null || run.thread != Thread.currentThread()) {
            return usual;
        }
        next = null;
        return new AbstractBindHandler(usual) {

            @Override
            public <T> @Nullable Bindable<T> onStart(
                    ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
                // The value of one of the bean's own properties would come from its getter.
                boolean withoutValue = context.getDepth() == 1 || (context.getDepth() == 0 && run.byConstructor);
                return super.onStart(
                        name,
                        withoutValue
                                ? Bindable.<T>of(target.getType()).withAnnotations(target.getAnnotations())
                                : target,
                        context);
            }

            /** The binder passes on no property that is null. */
            @Override
            public @Nullable Object onSuccess(
                    ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
                return context.getDepth() > 1 ? result : null;
            }

            @Override
            public @Nullable Object onFailure(
                    ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error)
                    throws Exception {
                return BeanTraits.causes(error).anyMatch(ConversionFailedException.class::isInstance)
                        ? super.onFailure(name, target, context, error)
                        : null;
            }

            /** There is nothing to validate. */
            @Override
            public void onFinish(
                    ConfigurationPropertyName name, Bindable<?> target, BindContext context, @Nullable Object result) {}
        };
    }
}
