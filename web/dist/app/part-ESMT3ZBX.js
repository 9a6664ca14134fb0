import{e as o,f as r,g as m}from"./part-ABIPEHBX.js";import"./part-6SFCOIBB.js";export{r as setNotifications,o as showNotification,m as useNotifications};
