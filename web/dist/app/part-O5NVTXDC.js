import{a as o}from"./part-RJY6TANO.js";import"./part-PYQIFLYP.js";import"./part-TGFLAE47.js";import"./part-AHI7YVJ5.js";import"./part-B52IB6VL.js";export{o as Devices};
