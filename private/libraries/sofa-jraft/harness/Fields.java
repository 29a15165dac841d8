package harness;

import java.lang.reflect.Field;

/** Reads the library's private fields. */
final class Fields {
    private Fields() {}

    /** Returns the value at the end of a path of field names. */
    @SuppressWarnings("unchecked")
    static <T> T read(Object root, String... path) {
        Object value = root;
        try {
            for (String name : path) {
                Field field = value.getClass().getDeclaredField(name);
                field.setAccessible(true);
                value = field.get(value);
            }
        } catch (ReflectiveOperationException error) {
            throw new IllegalStateException(error);
        }
        return (T) value;
    }
}
