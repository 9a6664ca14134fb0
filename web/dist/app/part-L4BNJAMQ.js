import{e as o,f as r,g as m}from"./part-5CDOVFPO.js";import"./part-6YIWYBP7.js";export{r as setNotifications,o as showNotification,m as useNotifications};
