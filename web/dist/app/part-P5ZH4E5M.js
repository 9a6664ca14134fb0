import{a as o}from"./part-OIICVFEO.js";import"./part-MP3DUKPT.js";import"./part-34OVEZPS.js";import"./part-73SC4GUB.js";import"./part-VQXOMQQE.js";export{o as Devices};
