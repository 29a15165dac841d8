import java.lang.reflect.Field;
import java.nio.file.Path;

/** Has TLC check M.tla in each of the folders, one after the other, so that Java starts only once. */
public class ManyModels {
  private static void reset(Class<?> owner, String name, int value) throws ReflectiveOperationException {
    Field field = owner.getDeclaredField(name);
    field.setAccessible(true);
    field.setInt(null, value);
  }

  public static void main(String[] folders) throws ReflectiveOperationException {
    for (String folder : folders) {
      // TLC is made to run once: it would report no second lasso, and hand out a buffer twice.
      reset(tlc2.tool.liveness.LiveWorker.class, "errFoundByThread", -1);
      reset(tlc2.util.BufferedRandomAccessFile.class, "numAvailBuffs", 0);
      tlc2.TLC tlc = new tlc2.TLC();
      String states = Path.of(folder, "states").toString();
      tlc.handleParameters(new String[] {"-tool", "-fpmem", "0.001", "-metadir", states, "M"});
      tlc.setResolver(new util.SimpleFilenameToStream(folder));
      tlc.process();
      System.out.println("END OF MODEL");
    }
    System.exit(0);
  }
}
