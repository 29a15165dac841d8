import java.lang.reflect.Field;
import java.nio.file.Path;

/** Runs TLC on M.tla in each of the given directories, so that the JVM starts only once. */
public class ManyModels {
  private static void reset(Class<?> owner, String name, int value) throws ReflectiveOperationException {
    Field field = owner.getDeclaredField(name);
    field.setAccessible(true);
    field.setInt(null, value);
  }

  public static void main(String[] directories) throws ReflectiveOperationException {
    for (String directory : directories) {
      // TLC assumes one run per JVM. Without these resets, it would report only the first liveness
      // violation and would reuse a buffer that is still in use.
      reset(tlc2.tool.liveness.LiveWorker.class, "errFoundByThread", -1);
      reset(tlc2.util.BufferedRandomAccessFile.class, "numAvailBuffs", 0);
      tlc2.TLC tlc = new tlc2.TLC();
      String states = Path.of(directory, "states").toString();
      tlc.handleParameters(new String[] {"-tool", "-fpmem", "0.001", "-metadir", states, "M"});
      tlc.setResolver(new util.SimpleFilenameToStream(directory));
      tlc.process();
      System.out.println("END OF MODEL");
    }
    System.exit(0);
  }
}
