# sim/linux/image: container images and packs, from their archives to a folder.
image_sources = files('container_image.cc', 'open_image.cc', 'unpack_nothing.cc', 'users.cc')
if has_archives
  image_sources += files('archive_reader.cc', 'archive_writer.cc', 'image_cache.cc',
                         'layer_tree.cc', 'manifest.cc', 'unpack.cc')
endif
