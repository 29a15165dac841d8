import static java.util.stream.Collectors.joining;

import java.util.*;
import java.util.regex.*;

/**
 * A JSON value: a Map, List, String, Number, Boolean or null. This class saves the adapter from
 * depending on a JSON library. Its parser assumes valid input.
 */
record Json(Object value) {
  boolean has(String key) { return ((Map<?, ?>) value).containsKey(key); }
  Json get(String key) { return new Json(((Map<?, ?>) value).get(key)); }
  String string() { return (String) value; }
  int integer() { return ((Number) value).intValue(); }
  boolean bool() { return (Boolean) value; }
  List<Json> items() { return ((List<?>) value).stream().map(Json::new).toList(); }
  List<String> strings() { return items().stream().map(Json::string).toList(); }

  /** Matches a string, a bracket or a literal. Commas, colons and white space are skipped. */
  private static final Pattern TOKEN = Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"|[\\[\\]{}]|[\\w.+-]+");
  private static final Pattern ESCAPE = Pattern.compile("\\\\(?:u(.{4})|(.))");

  static Json parse(String text) {
    return new Json(read(new ArrayDeque<>(TOKEN.matcher(text).results().map(MatchResult::group).toList())));
  }

  private static Object read(Queue<String> tokens) {
    var token = tokens.remove();
    return switch (token.charAt(0)) {
      case '{' -> {
        var object = new LinkedHashMap<Object, Object>();
        while (!tokens.element().equals("}")) object.put(read(tokens), read(tokens));
        tokens.remove();
        yield object;
      }
      case '[' -> {
        var list = new ArrayList<Object>();
        while (!tokens.element().equals("]")) list.add(read(tokens));
        tokens.remove();
        yield list;
      }
      case '"' -> ESCAPE.matcher(token.substring(1, token.length() - 1)).replaceAll(Json::unescape);
      case 't', 'f' -> token.equals("true");
      case 'n' -> null;
      default -> new java.math.BigDecimal(token);
    };
  }

  private static String unescape(MatchResult escape) {
    int character = escape.group(1) != null
        ? Integer.parseInt(escape.group(1), 16)
        : "\"\\/\b\f\n\r\t".charAt("\"\\/bfnrt".indexOf(escape.group(2)));
    return Matcher.quoteReplacement(Character.toString(character));
  }

  /** Formats a value as one line of JSON. A value of another type, such as an enum, becomes a string. */
  static String format(Object value) {
    return switch (value) {
      case null -> "null";
      case Json json -> format(json.value);
      case Number _, Boolean _ -> value.toString();
      case Collection<?> items -> items.stream().map(Json::format).collect(joining(",", "[", "]"));
      case Map<?, ?> object -> object.entrySet().stream()
          .map(field -> format(field.getKey().toString()) + ":" + format(field.getValue()))
          .collect(joining(",", "{", "}"));
      default -> value.toString().chars()
          .mapToObj(c -> c < ' ' || c == '"' || c == '\\' ? "\\u%04x".formatted(c) : Character.toString(c))
          .collect(joining("", "\"", "\""));
    };
  }
}
